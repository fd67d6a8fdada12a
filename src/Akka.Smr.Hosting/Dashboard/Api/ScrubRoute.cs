using Akka.Smr.Hosting.Dashboard.Monitoring;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard.Api;

/// <summary>The route <c>admin/scrub</c>. A scrub may take hours, so it answers at once, and the caller polls with the number.</summary>
internal static class ScrubRoute
{
    public static async Task<IResult> Serve(GroupMonitor group, HttpContext http)
    {
        var number = QueryValues.Count((string?)http.Request.Query["number"] ?? "0", "number", int.MaxValue);
        var skipsFolder = QueryValues.Flag(http.Request, "skip_folder");

        // At a standby, these are the replicas of this site.
        var view = await group.Poll().ConfigureAwait(false);
        var name = (string?)http.Request.Query["on"] ?? view.Node;
        var member = view.Members.FirstOrDefault(member => member.Name == name) ?? throw new BadRequestException(
            $"No member is called {name}: choose one of {string.Join(", ", view.Members.Select(static member => member.Name))}.");
        var address = NodeAddress.Read(member.Address, group.Client.System);
        var storage = await group.Client.PollScrub(address, number, skipsFolder, http.RequestAborted).ConfigureAwait(false);
        return Json.Of(StorageView.Of(storage));
    }
}
