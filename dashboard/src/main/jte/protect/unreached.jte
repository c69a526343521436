@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.protect.PastFolder
@param Visit visit
@param String bucket
@param PastFolder folder
@param String problem
@template.layout(visit = visit, title = bucket + ": history", command = "spillway bucket protection " + Shell.quote(bucket), content = @`
<p class="path"><a href="/protection">Protection</a> / <a href="${folder.home()}">${bucket}</a> /</p>
<h1 class="key">${bucket} as of ${PastFolder.formatExactTime(folder.asOf())}</h1>
<section>
<p class="alarm" role="alert">${Words.capitalize(problem)}</p>
@template.protect.moment(home = folder.home(), at = folder.asOf(), prefix = folder.prefix())
</section>
`)
