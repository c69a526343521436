@import io.spillway.admin.PolicyAnswer
@import io.spillway.dashboard.Words
@param PolicyAnswer.State state
<span class="badge ${state == PolicyAnswer.State.IN_FORCE ? "good" : state == PolicyAnswer.State.PAUSED ? "warn" : "bad"}">${state == PolicyAnswer.State.IN_FORCE ? "Active" : Words.capitalize(state.toString())}</span>
