using System.Net;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Hosting;
using Akka.Smr.Hosting.Tests.Dashboard;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Hosting;

/// <summary>Requests every mapped route, so that a new route cannot be open or undocumented by accident.</summary>
public sealed class RouteAccessTests : IAsyncLifetime
{
    private static readonly string[] ReadsOfData =
        ["aggregate", "aggregate/events", "backup", "events", "journal", "ledger", "set-aside", "survivors", "transactions"];

    private readonly ActorSystem _system = ActorSystem.Create("shop", "akka.loglevel = OFF");

    [Fact]
    public async Task Every_route_is_closed_until_the_application_opens_it() =>
        Assert.All(await RequestAll(static _ => { }), static route => Assert.Equal(HttpStatusCode.Forbidden, route.Status));

    [Fact]
    public async Task Every_route_requires_the_bearer_token_even_with_anonymous_access() => Assert.All(
        await RequestAll(static routes => routes.AllowAnonymousFullAccess().RequireBearerToken("0123456789abcdef")),
        static route => Assert.Equal(HttpStatusCode.Unauthorized, route.Status));

    [Fact]
    public async Task Anonymous_access_opens_no_change_and_no_read_that_the_reference_marks()
    {
        var page = ReadReference();

        Assert.All(await RequestAll(static routes => routes.AllowAnonymous()), route =>
        {
            var isMarked = ReadsOfData.Contains(route.Name);
            Assert.Equal(isMarked || route.Method == "POST", route.Status == HttpStatusCode.Forbidden);
            Assert.Matches($@"`{route.Method} (/smr/)?{route.Name}[^`]*`{(isMarked ? @"[^|]*\*" : @"(?! \*)")}", page);
        });
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _system.Terminate();

    private static string ReadReference([CallerFilePath] string here = "") =>
        File.ReadAllText(Path.Combine(Path.GetDirectoryName(here)!, "../../../docs/reference/http-api.md"));

    private async Task<List<(string Method, string Name, HttpStatusCode Status)>> RequestAll(Action<IEndpointConventionBuilder> open)
    {
        IEndpointRouteBuilder? mapped = null;
        await using var site = await Site.Start(_system, app =>
        {
            mapped = app;
            open(app.MapSmr("/smr"));
            open(app.MapSmrGroup("/group", "accounts"));
            open(app.MapSmrRegion("/region", "orders"));
        });
        List<(string, string, HttpStatusCode)> results = [];
        foreach (var endpoint in mapped!.DataSources.SelectMany(static source => source.Endpoints).Cast<RouteEndpoint>())
        {
            var pattern = endpoint.RoutePattern.RawText!;
            var path = Regex.Replace(pattern, "{.*?}", "any");
            var method = endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()!.HttpMethods.Single();
            using var response = method == "GET"
                ? await site.Http.GetAsync(path)
                : await site.Post(path, "{}", "Smr-Change", "yes");
            results.Add((method, Regex.Replace(pattern, @"^/\w+/?(.*}/)?", ""), response.StatusCode));
        }

        Assert.NotEmpty(results);
        return results;
    }
}
