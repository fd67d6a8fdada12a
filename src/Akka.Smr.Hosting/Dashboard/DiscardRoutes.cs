using Akka.Actor;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>The endpoints with which an operator gives up data that a recovery or a promotion has left behind.</summary>
internal static class DiscardRoutes
{
    public static async Task<IResult> Replica(SmrClient client, HttpContext http)
    {
        var request = await Json.Read(http, DashboardJson.Default.DiscardReplicaRequest).ConfigureAwait(false);
        var address = NodeAddress.Read(request.Address ?? throw new BadRequestException("address is missing"), client.System);
        if (!Address.TryParse(address, out _))
            throw new BadRequestException($"[{address}] is not an address. Use the one that the replica's fault names.");
        if (request.DiscardLostCommands != true)
            throw new BadRequestException("discard_lost_commands must be true, because the replica's own commands and events are lost");
        return Json.Of(await client.DiscardSupersededReplica(address, true, http.RequestAborted).ConfigureAwait(false));
    }

    public static async Task<IResult> LostEvents(SmrClient client, HttpContext http)
    {
        var result = await client.DiscardLostEvents(http.RequestAborted).ConfigureAwait(false);
        return result.IsDone ? Json.Of(new OperatorDone()) : Json.NotDone(result);
    }
}
