using System.Net;
using Akka.Actor;
using Akka.Cluster;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>Limits the nodes that an anonymous client can add to a group, because a new member receives all data.</summary>
internal static class AnonymousAdditions
{
    /// <summary>Throws <see cref="BadRequestException"/> if the client may not add a node with this address.</summary>
    public static async Task Check(HttpContext http, SmrClient client, string address)
    {
        var system = (ExtendedActorSystem)client.System;
        if (!AccessFilter.WithholdsData(http) || SmrSettings.HasLegacyDefaults(system.Settings.Config))
            return;
        var known = (await client.Status(http.RequestAborted).ConfigureAwait(false)).Members.Select(static member => member.Address);
        if (system.Provider is IClusterActorRefProvider)
            known = known.Concat(Cluster.Cluster.Get(system).State.Members.Select(static member => member.Address.ToString()));
        if (!IsOnKnownHost(address, known))
        {
            throw new BadRequestException(
                $"Cannot add {address}: a new member receives all data, so AllowAnonymous admits only the hosts of the group's members and "
                + "of its cluster. Join the node to the cluster first, or open the routes with RequireBearerToken or RequireAuthorization.",
                StatusCodes.Status403Forbidden);
        }
    }

    /// <summary>Returns true if an address has the host of a known one, or is on loopback.</summary>
    public static bool IsOnKnownHost(string address, IEnumerable<string> known) => HostOf(address) is { } host
        && (host == "localhost" || (IPAddress.TryParse(host, out var literal) && IPAddress.IsLoopback(literal))
            || known.Any(other => HostOf(other) == host));

    private static string? HostOf(string address) => Address.TryParse(address, out var parsed) ? parsed.Host : null;
}
