using System.Net;
using System.Text.Json.Nodes;
using Akka.Smr.Calls;
using Akka.Smr.Cli.Http;
using Akka.Smr.Ledger;
using Akka.Smr.Topics;
using Bank.Depot;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;

namespace Akka.Smr.Cli.Tests.Access;

/// <summary>Requests every route of every package as each kind of caller, so that a new route cannot be open by accident.</summary>
[Trait("Category", "Slow")]
public sealed class RouteWalkTests(Shop shop) : IClassFixture<Shop>, IDisposable
{
    private const string Hidden = "Only operators see the details.";
    private const string LostMember = "Notes._numbers";

    private readonly HttpClient _http = new() { Timeout = Polling.DefaultTimeout };

    [Theory]
    [InlineData("undecided", "anonymous customer operator", "nothing")]
    [InlineData("outer-anonymous", "anonymous customer", "nothing")]
    [InlineData("anonymous", "anonymous operator", "status ledger")]
    [InlineData("named-anonymous", "anonymous", "status ledger")]
    [InlineData("read-only", "anonymous customer", "status")]
    [InlineData("login login-policy outer-login", "anonymous", "nothing")]
    [InlineData("login login-policy outer-login", "customer", "status ledger")]
    [InlineData("named role attribute outer-named outer-role token", "anonymous customer", "nothing")]
    [InlineData("named role attribute outer-named outer-role", "operator", "everything")]
    [InlineData("token", "read-only-token", "status")]
    [InlineData("token", "token", "everything")]
    [InlineData("full", "anonymous", "everything")]
    public async Task Caller_reaches_only_the_routes_that_are_opened_for_it(string openings, string callers, string reached)
    {
        foreach (var (opening, caller) in openings.Split(' ').SelectMany(opening => callers.Split(' ').Select(one => (opening, one))))
        {
            var routes = MappedRoute.In(shop.App, $"/{opening}");
            Assert.Contains(new("POST", "/smr/{group}/admin/topics/produce"), routes);
            Assert.Contains(new("GET", "/smr/regions/{region}/backup"), routes);
            Assert.Contains(new("POST", "/smr/projections/{projection}/rebuild"), routes);
            Assert.Contains(new("GET", "/ledger/{**path}"), routes);
            foreach (var route in routes)
            {
                var isOpen = reached == "everything" || (route.IsStatus && reached.Contains("status"))
                    || (route.Pattern.StartsWith("/ledger/", StringComparison.Ordinal) && reached.Contains("ledger"));

                // A route that admits the caller then finds no such group or region, and so changes nothing.
                using var request = route.Request($"{shop.Url}/{opening}", "missing");
                request.RequestUri = new Uri($"{request.RequestUri}".Replace("/orders/", "/missing/") + "?without_events=invalid");
                using var response = await Send(request, caller);

                var status = response.StatusCode;
                var isRight = MappedRoute.IsDenial(status) != isOpen && status != HttpStatusCode.InternalServerError;
                Assert.True(isRight, $"{caller} gets {status} for {route} with {opening}.");
            }
        }
    }

    [Theory]
    [InlineData("undecided", "operator")]
    [InlineData("login", "anonymous")]
    [InlineData("login", "customer")]
    [InlineData("named", "customer")]
    public async Task Etcd_API_of_an_application_serves_no_data_to_a_mere_customer(string opening, string caller)
    {
        string[] withoutData =
        [
            "/version", "/health", "/livez", "/readyz", "/Authenticate", "/MemberList", "/Status",
            "/auth/authenticate", "/cluster/member/list", "/maintenance/status",
        ];

        // The routes with parameters only answer for the methods that do not exist.
        var routes = MappedRoute.In(shop.App, $"/etcd-{opening}").FindAll(static route => !route.Pattern.Contains('{'));
        Assert.Contains(new("POST", "/etcdserverpb.Maintenance/Snapshot"), routes);

        foreach (var route in routes.Where(route => !withoutData.Any(end => route.Pattern.EndsWith(end, StringComparison.Ordinal))))
        {
            using var request = route.Request($"{shop.GrpcUrl}/etcd-{opening}", "");
            (request.Version, request.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
            if (route.Pattern.Split('/')[1] is not ("v3" or "v3beta"))
                request.Content = new ByteArrayContent(new byte[5]) { Headers = { ContentType = new("application/grpc") } };
            using var response = await Send(request, caller);

            // 7 is PermissionDenied.
            var code = response.Headers.Concat(response.TrailingHeaders).FirstOrDefault(static one => one.Key == "grpc-status").Value;
            var isRefused = MappedRoute.IsDenial(response.StatusCode) || code?.Single() == "7";
            Assert.True(isRefused, $"{caller} gets {response.StatusCode} and {code?.Single()} for {route} with {opening}.");
        }

        using var range = new MappedRoute("POST", "/v3/lease/leases").Request($"{shop.Url}/etcd-named", "");
        Assert.Equal(HttpStatusCode.OK, (await Send(range, "operator")).StatusCode);
    }

    [Fact]
    public async Task Read_only_caller_sees_the_whole_status_and_the_kind_of_each_fault_but_no_data()
    {
        var (viewer, administrator) = (new Tool($"{shop.Url}/token/smr") { Token = Shop.ReadOnlyToken }, new Tool($"{shop.Url}/token/smr"));
        await ReplicatedTopics.Get(shop.Node.System).Client().Create("mails", 1);
        await administrator.Json("topics seek mails mailer start --yes");
        Assert.DoesNotContain(await ReadStatus("anonymous"), static body => body.Contains(Hidden));
        (await viewer.Run("status")).Expect(ExitCode.Success, "newsletter");
        (await viewer.Run("status orders")).Expect(ExitCode.Success, "Region orders is healthy");
        (await viewer.Run("topics describe mails")).Expect(ExitCode.Success, "mailer");

        Assert.True((await shop.Node.Client("newsletter").Execute<int>(new Shop.SignUp(Shop.Customer))).IsDone);
        Assert.True((await shop.Node.Aggregates("orders").Execute<int>(Shop.Customer, new Add(1))).IsDone);
        await shop.Node.Client("newsletter").TakeSnapshot();
        await administrator.Json("snapshot orders.1");
        await Polling.Until("the loss", () => administrator.Run("status orders"), static run => run.Out.Contains(LostMember));
        await Polling.Until("the text", () => administrator.Run("status newsletter"), static run => run.Out.Contains(Shop.Customer));

        Assert.Contains(await ReadStatus("full"), QuotesTheApplication);
        foreach (var (opening, caller) in new[] { ("anonymous", "anonymous"), ("login", "customer"), ("token", "read-only-token") })
            Assert.DoesNotContain(await ReadStatus(opening, caller), QuotesTheApplication);
        (await viewer.Run("status newsletter")).Expect(ExitCode.Unhealthy, $"n1: {Hidden}");
        (await viewer.Run("status orders")).Expect(ExitCode.Unhealthy, Hidden);

        var checks = await Polling.Until(
            "the checks", () => shop.App.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(),
            static report => report.Entries["akka.smr.newsletter.live"].Description!.Contains("The snapshot failed"));
        Assert.DoesNotContain(checks.Entries.Values, static check => QuotesTheApplication($"{check.Description}"));

        static bool QuotesTheApplication(string text) => text.Contains(Shop.Customer) || text.Contains(LostMember);
    }

    [Fact]
    public async Task Read_only_caller_gets_no_hash_from_which_to_guess_the_state()
    {
        var full = JsonNode.Parse(await _http.GetStringAsync($"{shop.Url}/full/smr/coordination/digest"));
        var limited = JsonNode.Parse(await _http.GetStringAsync($"{shop.Url}/anonymous/smr/coordination/digest"));

        Assert.NotNull(full.Text("state"));
        Assert.Null(limited.Text("state"));
        Assert.Matches("^[0-9a-f]{64}$", limited.Text("digest"));
        Assert.NotEqual(full.Text("digest"), limited.Text("digest"));
    }

    [Theory]
    [InlineData("undecided", null, "No authorization is configured")]
    [InlineData("anonymous", null, "AllowAnonymous shows only the status. In the application, call MapSmr(...).Require")]
    [InlineData("token", Shop.ReadOnlyToken, "need an administrator's token")]
    public async Task Tool_prints_the_remedy_for_a_denied_change(string opening, string? token, string words) =>
        (await new Tool($"{shop.Url}/{opening}/smr") { Token = token }.Run("snapshot coordination")).Expect(ExitCode.Denied, words);

    [Fact]
    public async Task Tile_that_needs_a_login_is_kept_out_of_shared_caches()
    {
        var proof = await ReplicatedLedgers.Get(shop.Node.System).Client("books").Append("Ann pays Bob 100"u8.ToArray());
        var tile = new MappedRoute("GET", $"/ledger/tile/entries/000.p/{proof.Index + 1}");

        foreach (var (opening, caller) in new[] { ("login", "customer"), ("anonymous", "anonymous") })
        {
            using var request = tile.Request($"{shop.Url}/{opening}", "");
            using var response = await Send(request, caller);
            Assert.Contains("Ann pays Bob", await response.Content.ReadAsStringAsync());
            Assert.Equal(opening == "login", response.Headers.CacheControl!.Private);
        }
    }

    public void Dispose() => _http.Dispose();

    private Task<HttpResponseMessage> Send(HttpRequestMessage request, string caller)
    {
        if (caller is "token" or "read-only-token")
            request.Headers.Authorization = new("Bearer", caller == "token" ? DepotApp.Token : Shop.ReadOnlyToken);
        else if (caller != "anonymous")
            request.Headers.Add("X-User", caller);
        return _http.SendAsync(request);
    }

    /// <summary>Returns the body of each route of the status, for each group.</summary>
    private async Task<List<string>> ReadStatus(string opening, string caller = "anonymous")
    {
        List<string> bodies = [];
        foreach (var route in MappedRoute.In(shop.App, $"/{opening}").Where(static route => route.IsStatus))
        {
            foreach (var group in shop.Node.Groups.Take(route.Pattern.Contains("{group}") ? int.MaxValue : 1))
            {
                using var request = route.Request($"{shop.Url}/{opening}", group.Name);
                using var response = await Send(request, caller);
                Assert.True(response.StatusCode is HttpStatusCode.OK or HttpStatusCode.NotFound, $"{route}: {response.StatusCode}");
                bodies.Add(await response.Content.ReadAsStringAsync());
            }
        }

        return bodies;
    }
}
