@import io.spillway.dashboard.objects.Folder
@param Folder folder
<a href="${folder.open("").link()}">${folder.bucket()}</a> /@for(var step : folder.trail()) <a href="${step.link()}">${step.name()}</a> /@endfor
