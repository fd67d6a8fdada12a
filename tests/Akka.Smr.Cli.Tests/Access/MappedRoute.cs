using System.Net;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;

namespace Akka.Smr.Cli.Tests.Access;

/// <summary>One method of a route that an application has mapped.</summary>
internal sealed record MappedRoute(string Method, string Pattern)
{
    private static readonly string[] OfGroup = ["token", "members", "status", "digest", "log", "topics"];
    private static readonly string[] OfRegion = ["token", "plan", "load", "shards", "decisions"];

    /// <summary>The routes of <c>MapSmr</c> that a read-only caller may use. Any other route must refuse such a caller.</summary>
    private static readonly HashSet<string> StatusRoutes =
    [
        "/smr", "/smr/groups", "/smr/regions", "/smr/overview", "/smr/site", "/smr/site/promotion", "/smr/projections",
        .. OfGroup.Select(static name => $"/smr/{{group}}/{name}"), .. OfRegion.Select(static name => $"/smr/regions/{{region}}/{name}"),
    ];

    public bool IsStatus => Method == "GET" && StatusRoutes.Contains(Pattern);

    /// <summary>Lists the routes below a prefix, without that prefix.</summary>
    public static List<MappedRoute> In(IEndpointRouteBuilder app, string prefix = "") =>
    [
        .. from endpoint in app.DataSources.SelectMany(static source => source.Endpoints).Cast<RouteEndpoint>()
           let pattern = "/" + endpoint.RoutePattern.RawText!.Trim('/')
           where pattern.StartsWith($"{prefix}/", StringComparison.Ordinal)
           from method in endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["GET"]
           select new MappedRoute(method, pattern[prefix.Length..]),
    ];

    /// <summary>Creates a request that lacks nothing but credentials.</summary>
    public HttpRequestMessage Request(string url, string group)
    {
        var path = Pattern.Replace("{group}", group).Replace("{region}", "orders").Replace("{**path}", "checkpoint")
            .Replace("/overview", "/overview?shards=true");
        return new HttpRequestMessage(new HttpMethod(Method), url + Regex.Replace(path, "{.*?}", "any"))
        {
            Headers = { { "Smr-Change", "yes" } },
            Content = Method == "POST" ? new StringContent("{}") : null,
        };
    }

    public static bool IsDenial(HttpStatusCode status) => status is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;
}
