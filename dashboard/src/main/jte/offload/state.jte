@import io.spillway.dashboard.Words
@param String state
@param long problems
!{var tone = state.equals("failed") || problems > 0 ? "bad" : state.equals("done") ? "good" : "";}
<span class="badge ${tone}">${Words.capitalize(state)}@if(problems > 0), ${Words.count(problems, "problem")}@endif</span>
