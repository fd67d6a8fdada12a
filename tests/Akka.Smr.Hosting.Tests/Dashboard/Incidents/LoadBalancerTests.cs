using Akka.Smr.Projections;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard.Incidents;

/// <summary>Tests a page whose requests reach three nodes in turn. Each has its own keys for anti-forgery tokens.</summary>
[Trait("Category", "Slow")]
[Collection(nameof(OperatedCluster))]
public sealed class LoadBalancerTests(OperatedCluster cluster) : IAsyncLifetime
{
    private readonly List<Site> _nodes = [];
    private Site _balancer = null!;
    private int _polls;
    private int _others;
    private volatile Site? _frozen;

    public async Task InitializeAsync()
    {
        foreach (var name in new[] { "n1", "n2", "n3" })
        {
            _nodes.Add(await Site.Start(cluster.Nodes[name], add: static services =>
                services.AddAntiforgery().AddDataProtection().UseEphemeralDataProtectionProvider()));
        }

        _balancer = await Site.Start(cluster.Nodes["n1"], app => app.Map("/{**path}", Forward));
    }

    public async Task DisposeAsync()
    {
        foreach (var site in _nodes.Prepend(_balancer))
            await site.DisposeAsync();
    }

    [BrowserFact]
    public async Task Page_stays_steady_and_live_although_one_node_is_frozen()
    {
        await using var tab = await Tab.Open();
        await tab.Page.Clock.InstallAsync();
        await tab.Page.GotoAsync($"{_balancer.Url}smr#store");
        await tab.Shows("Live");
        await tab.StopClock();
        var shown = await tab.TextOf("#seen-by");

        for (var poll = 0; poll < 3; poll++)
        {
            await tab.Poll();
            Assert.Equal(shown, await tab.TextOf("#seen-by"));
        }

        Assert.DoesNotContain("this node", await tab.TextOf("#member-table"));

        _frozen = _nodes[2];
        for (var poll = 0; poll < 4; poll++)
        {
            var number = _polls;
            await (_nodes[number % _nodes.Count] == _frozen ? tab.Page.Clock.RunForAsync(1000) : tab.Poll());
            await Polling.Until("the poll has arrived", () => _polls > number);
            Assert.Equal("Live", await tab.TextOf("#live"));
        }
    }

    [BrowserFact]
    public async Task Subscriber_of_one_node_stays_listed_and_a_change_finds_the_node_that_accepts_its_token()
    {
        await using var tab = await Tab.Open();
        tab.Tolerate("Failed to load resource");
        await tab.Page.Clock.InstallAsync();
        await tab.Page.GotoAsync($"{_balancer.Url}smr");
        await tab.Shows("subscriber of orders");
        await tab.StopClock();
        for (var poll = 0; poll < 5; poll++)
        {
            await tab.Poll();
            Assert.True(poll < 2 || await tab.Page.Locator("#projections").IsVisibleAsync(), "the subscriber is not listed");
        }

        // The token comes from n2, and only n1 has the subscriber.
        _others = 1;
        await tab.Choose("Manage mails", "Pause");
        await tab.Press("Pause");
        await tab.Shows("Done: mails is paused.");
        Assert.True(cluster.Node.Projection("mails").Status.IsPausedByOperator);
        await cluster.Node.Projection("mails").Resume();
    }

    private async Task Forward(HttpContext http)
    {
        var path = http.Request.Path.Value!;
        var isPoll = path.EndsWith("/members", StringComparison.Ordinal) || path.EndsWith("/overview", StringComparison.Ordinal);
        var node = _nodes[((isPoll ? Interlocked.Increment(ref _polls) : Interlocked.Increment(ref _others)) - 1) % _nodes.Count];
        if (node == _frozen)
            await Task.Delay(Timeout.Infinite, http.RequestAborted);
        using var request = new HttpRequestMessage(new HttpMethod(http.Request.Method), path + http.Request.QueryString)
        {
            Content = HttpMethods.IsPost(http.Request.Method) ? new StreamContent(http.Request.Body) : null,
        };
        foreach (var (name, values) in http.Request.Headers)
            request.Headers.TryAddWithoutValidation(name, [.. values]);
        using var client = new HttpClient(new SocketsHttpHandler { UseCookies = false }) { BaseAddress = new Uri(node.Url) };
        using var response = await client.SendAsync(request, http.RequestAborted);
        http.Response.StatusCode = (int)response.StatusCode;
        foreach (var (name, values) in response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated))
            http.Response.Headers[name] = name == "Transfer-Encoding" ? default : values.ToArray();
        await response.Content.CopyToAsync(http.Response.Body, http.RequestAborted);
    }
}
