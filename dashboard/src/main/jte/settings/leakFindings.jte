@import io.spillway.admin.KeyTraceAnswer
@param KeyTraceAnswer trace
@param String lead
<p>${lead} @if(trace.findings().isEmpty())No user, key, role or grant comes from this key.@endif</p>
@for(var section : trace.sections().entrySet())
<section>
<h2>${section.getKey()}</h2>
<table>
<thead><tr><th scope="col">Where</th><th scope="col">What</th></tr></thead>
<tbody>
@for(var finding : section.getValue())
<tr><td class="key"><code>${finding.subject()}</code></td><td>${finding.what()}@if(!finding.document().isEmpty())<details><summary>Document</summary><pre tabindex="0">${finding.document()}</pre></details>@endif</td></tr>
@endfor
</tbody>
</table>
</section>
@endfor
<p class="notice">${trace.notTraced()}</p>
