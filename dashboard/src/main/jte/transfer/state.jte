@import io.spillway.admin.WorkState
@import io.spillway.admin.TransferAnswer
@import io.spillway.dashboard.Words
@param TransferAnswer job
<span class="badge ${job.state() == WorkState.FAILED || job.problems() > 0 || (job.state() == WorkState.DONE && !job.verdict().holds()) ? "bad" : job.state() == WorkState.DONE ? "good" : job.state() == WorkState.PAUSED ? "warn" : ""}">${Words.capitalize(job.problems() > 0 ? job.state().label() : job.outcome())}@if(job.problems() > 0), ${Words.count(job.problems(), "problem")}@endif</span>
