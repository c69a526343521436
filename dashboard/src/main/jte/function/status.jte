@import io.spillway.admin.FunctionAnswer.RunStatus
@import io.spillway.dashboard.Words
@param RunStatus status
<span class="badge ${status == RunStatus.SUCCEEDED ? "good" : status == RunStatus.FAILED ? "bad" : "warn"}">${Words.capitalize(status.label())}</span>
