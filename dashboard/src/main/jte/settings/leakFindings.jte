@import java.time.Instant
@import io.spillway.admin.KeyTraceAnswer
@param KeyTraceAnswer trace
@param Instant since
@param String lead
<p>${lead} ${trace.scope(since)}</p>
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
