using Akka.Smr.Coordination.Etcd.Services;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Smr.Coordination.Etcd.Gateway;

/// <summary>Answers <c>/version</c> and <c>/health</c>, which need no login.</summary>
internal static class Probes
{
    public static Task Version(HttpContext http)
    {
        const string Server = MaintenanceService.ApiVersion;
        return Send(http, $$"""{"etcdserver":"{{Server}}","etcdcluster":"{{Server[..Server.LastIndexOf('.')]}}.0"}""");
    }

    public static async Task Health(HttpContext http)
    {
        var reason = await ProblemOf(http.RequestServices.GetRequiredService<EtcdServiceContext>(), http).ConfigureAwait(false);
        http.Response.StatusCode = reason is null ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        await Send(http, $$"""{"health":"{{(reason is null ? "true" : "false")}}","reason":"{{reason}}"}""").ConfigureAwait(false);
    }

    private static async Task<string?> ProblemOf(EtcdServiceContext etcd, HttpContext http)
    {
        var isSerializable = http.Request.Query["serializable"] == "true";
        try
        {
            if (!isSerializable && !await etcd.Members.HasLeader(http.RequestAborted).ConfigureAwait(false))
                return "RAFT NO LEADER";
            var read = new RangeRequest { Key = KeyBytes.Zero, CountOnly = true };
            await etcd.Store.Query<RangeResponse>(read, isSerializable, http.RequestAborted).ConfigureAwait(false);
            return null;
        }
        catch (Exception failure) when (failure is SmrRejectedException or SmrUnknownOutcomeException or StoreRefusedException)
        {
            return "RANGE ERROR";
        }
    }

    private static Task Send(HttpContext http, string json) => Results.Text(json, "application/json").ExecuteAsync(http);
}
