@import io.spillway.admin.TransferAnswer
@import io.spillway.dashboard.Words
@param TransferAnswer job
<span class="badge ${job.state().equals("failed") || job.problems() > 0 ? "bad" : job.state().equals("done") ? "good" : job.state().equals("paused") ? "warn" : ""}">${Words.capitalize(job.state())}@if(job.problems() > 0), ${Words.count(job.problems(), "problem")}@endif</span>
