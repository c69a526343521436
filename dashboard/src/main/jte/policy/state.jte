@import io.spillway.dashboard.Words
@param String state
<span class="badge ${state.equals("in force") ? "good" : state.equals("paused") ? "warn" : "bad"}">${state.equals("in force") ? "Active" : Words.capitalize(state)}</span>
