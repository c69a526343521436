@import io.spillway.admin.Caveat
@import io.spillway.dashboard.Remedies
@import io.spillway.dashboard.Words
@import java.util.List
@param String figure
@param List<Caveat> caveats
@for(var text : Caveat.about(figure, caveats))<small>${Remedies.forPage(Words.capitalize(text))}.</small> @endfor
