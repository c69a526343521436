@import io.spillway.admin.FunctionAnswer
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.function.FunctionPages
@param FunctionAnswer.FunctionDryRun run
<p class="key">@template.function.status(status = run.status()) ${run.event()}, ${FunctionPages.time(run.millis())}, ${Words.size(run.memoryBytes())} of memory. ${run.reason()}</p>
@if(!run.log().isEmpty())
<h3>Log</h3>
<pre class="function-log">${String.join("\n", run.log())}</pre>
@endif
@if(!run.effects().isEmpty())
<h3>Effects, not carried out</h3>
<pre class="function-log">${String.join("\n", run.effects())}</pre>
@endif
@if(run.outputBytes() > 0)
<h3>Output (${Words.size(run.outputBytes())})</h3>
<pre class="function-log">${run.preview().isEmpty() ? "binary data" : run.preview()}</pre>
@endif
