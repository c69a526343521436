@import io.spillway.admin.RollbackAnswer
@import io.spillway.dashboard.Words
@param RollbackAnswer.Keys keys
@param long count
@param String action
@param String label
@param String meaning
@if(count > 0)
!{var examples = keys.examples().stream().filter(example -> example.action().equals(action)).toList();}
<div><dt>${label}</dt><dd>${Words.count(count, "key")}: ${meaning}@for(var example : examples)<br><code>${example.key()}</code>@endfor @if(count > examples.size() && !examples.isEmpty())<br><small>and ${Words.count(count - examples.size())} more</small>@endif</dd></div>
@endif
