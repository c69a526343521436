@import gg.jte.Content
@import java.util.List
@param String id
@param String title
@param String help
@param String state = ""
@param String problem = ""
@param Content content
<section class="bucket-setting" id="${id}">
<div><h2>${title} @if(problem.isEmpty() && !state.isEmpty())<span class="${List.of("Off", "None", "Suspended", "Default").contains(state) ? "badge" : "badge good"}">${state}</span>@endif</h2><p class="muted">${help}</p></div>
<div>
@if(problem.isEmpty())${content}@else<p class="notice">${problem}</p>@endif
</div>
</section>
