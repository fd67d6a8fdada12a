using Akka.Smr.Coordination.Etcd.Services;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Smr.Coordination.Etcd.Gateway;

/// <summary>Answers <c>/version</c> and the health probes, which need no login.</summary>
internal static class Probes
{
    // An ordinary key, so that the probe fails whenever a client's read would, as during an import.
    private static readonly ByteString Key = ByteString.CopyFromUtf8("health");

    public static Task Version(HttpContext http)
    {
        const string Server = MaintenanceService.ApiVersion;
        return Send(http, $$"""{"etcdserver":"{{Server}}","etcdcluster":"{{Server[..Server.LastIndexOf('.')]}}.0"}""");
    }

    public static async Task Health(HttpContext http)
    {
        var reason = await ProblemOf(http, isSerializable: http.Request.Query["serializable"] == "true").ConfigureAwait(false);
        http.Response.StatusCode = reason is null ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        await Send(http, $$"""{"health":"{{(reason is null ? "true" : "false")}}","reason":"{{reason}}"}""").ConfigureAwait(false);
    }

    public static Task Live(HttpContext http) => Check(http, isSerializable: true);

    public static Task Ready(HttpContext http) => Check(http, isSerializable: false);

    private static async Task Check(HttpContext http, bool isSerializable)
    {
        var reason = await ProblemOf(http, isSerializable).ConfigureAwait(false);
        var code = reason is null ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        await Results.Text($"{reason ?? "ok"}\n", statusCode: code).ExecuteAsync(http).ConfigureAwait(false);
    }

    private static async Task<string?> ProblemOf(HttpContext http, bool isSerializable)
    {
        var etcd = http.RequestServices.GetRequiredService<EtcdServiceContext>();
        try
        {
            if (!isSerializable && !await etcd.Members.HasLeader(http.RequestAborted).ConfigureAwait(false))
                return "RAFT NO LEADER";
            var read = new RangeRequest { Key = Key, CountOnly = true, Serializable = isSerializable };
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
