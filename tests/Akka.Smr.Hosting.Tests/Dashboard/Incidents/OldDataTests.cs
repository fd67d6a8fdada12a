using System.Collections.Concurrent;
using System.Security.Claims;
using Akka.Smr.Projections;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard.Incidents;

/// <summary>Tests that the page never shows an old or a late answer as the present.</summary>
[Trait("Category", "Slow")]
[Collection(nameof(OperatedCluster))]
public sealed class OldDataTests(OperatedCluster cluster)
{
    private const string Polls = "**/smr/overview?*";

    [BrowserFact]
    public Task Headline_and_title_say_within_three_seconds_that_the_node_has_stopped() =>
        ExpectOldData(static route => route.AbortAsync("connectionrefused"));

    [BrowserFact]
    public Task Headline_and_title_say_within_three_seconds_that_the_node_is_frozen() => ExpectOldData(static _ => Task.CompletedTask);

    [BrowserFact]
    public async Task First_answer_may_take_as_long_as_a_survey_before_the_page_says_that_it_has_no_data()
    {
        await using var tab = await Tab.Open();
        await Hold(tab, Polls);
        await tab.Page.Clock.InstallAsync();
        await tab.Page.Clock.PauseAtAsync(DateTime.UtcNow.AddMinutes(5));
        await tab.Page.GotoAsync($"{cluster.Site.Url}smr");

        await tab.Page.Clock.RunForAsync(3500);
        Assert.Equal("connecting · Akka.Smr", await tab.Page.TitleAsync());
        await tab.Page.Clock.RunForAsync(2000);
        Assert.Equal("no data · Akka.Smr", await tab.Page.TitleAsync());
    }

    [BrowserFact]
    public async Task Late_answer_does_not_replace_a_newer_one()
    {
        var view = cluster.HealthyGroup;
        await using var tab = await cluster.OpenWith(view, "store");
        await tab.StopClock();
        var held = await Hold(tab, "**/smr/store/members");
        var (late, newer) = (await Next(tab, held), await Next(tab, held));

        (view["health"], view["summary"]) = ("unavailable", "The group can't write.");
        await newer.FulfillAsync(new() { Body = view.ToJsonString() });
        await tab.Shows("The group can't write.");
        await tab.Deliver(late, cluster.HealthyGroup.ToJsonString());

        Assert.Equal("unavailable · store", await tab.Page.TitleAsync());
    }

    [BrowserFact]
    public async Task Look_up_shows_nothing_of_another_aggregate_while_its_answer_is_slow()
    {
        await cluster.Place("first", 4711);
        await cluster.Place("second", 815);
        await using var tab = await cluster.Open();
        await tab.Press("Look up an aggregate");
        await tab.Page.GetByLabel("Aggregate id").FillAsync("first");
        await tab.Press("Look up");
        await tab.Page.GetByLabel("State").GetByText("4711").WaitForAsync();

        var held = await Hold(tab, "**/aggregate?id=second");
        await tab.Page.GetByLabel("Aggregate id").FillAsync("second");
        Assert.Equal("", await tab.TextOf("dialog [role=status]"));
        await tab.Press("Look up");
        Assert.Equal("Asking …", await tab.TextOf("dialog [role=status]"));

        await Polling.Until("the request", () => !held.IsEmpty);
        await held.Single().ContinueAsync();
        await tab.Page.GetByLabel("State").GetByText("815").WaitForAsync();
    }

    [BrowserFact]
    public async Task Address_that_cannot_be_decoded_shows_the_overview()
    {
        await using var tab = await cluster.Open("%");

        await tab.Shows("Everything is healthy.");
    }

    [BrowserFact]
    public async Task Expired_sign_in_ends_the_verdict_and_refuses_changes_until_the_operator_signs_in_again()
    {
        var clock = new ForwardClock();
        await using var site = await Site.Start(cluster.Nodes["n1"], MapWithSignIn, services =>
            services.AddAuthorization().AddAuthentication().AddCookie(options => options.TimeProvider = clock));
        await using var tab = await Tab.Open();
        await tab.Page.GotoAsync($"{site.Url}smr");
        await tab.Shows("Everything is healthy.");

        clock.Offset = TimeSpan.FromDays(30);
        tab.Tolerate("Failed to load resource");

        await tab.Shows("You are signed out. The page shows its last answer.");
        await Assertions.Expect(tab.Page).ToHaveTitleAsync("old data · Akka.Smr");
        await tab.Choose("Manage mails", "Pause");
        await tab.Shows("The page's data is old");
        await tab.Press("Pause");
        await tab.Shows("Not done: You are signed out.");
        Assert.False(cluster.Node.Projection("mails").Status.IsPausedByOperator);
        await tab.Press("Sign in again");
        await tab.Shows("Everything is healthy.");

        static void MapWithSignIn(WebApplication app)
        {
            app.MapSmr().RequireAuthorization(static policy => policy.RequireRole("operator"));
            app.MapGet("/Account/Login", static async http =>
            {
                await http.SignInAsync(new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Role, "operator")], "test")));
                http.Response.Redirect("/smr");
            });
        }
    }

    private static async Task<ConcurrentQueue<IRoute>> Hold(Tab tab, string pattern)
    {
        ConcurrentQueue<IRoute> held = [];
        await tab.Page.RouteAsync(pattern, held.Enqueue);
        return held;
    }

    private static async Task<IRoute> Next(Tab tab, ConcurrentQueue<IRoute> held)
    {
        await tab.Page.Clock.RunForAsync(1000);
        await Polling.Until("a poll", () => !held.IsEmpty);
        return held.TryDequeue(out var route) ? route : throw new InvalidOperationException("The poll is gone.");
    }

    private async Task ExpectOldData(Func<IRoute, Task> fail)
    {
        await using var tab = await cluster.OpenWith(cluster.HealthyOverview);
        tab.Tolerate("Failed to load resource");
        await tab.StopClock();
        await tab.Shows("Everything is healthy.");
        Assert.Equal("healthy · Akka.Smr", await tab.Page.TitleAsync());

        await tab.Page.RouteAsync(Polls, fail);
        await tab.Page.Clock.RunForAsync(3000);

        Assert.Equal("This data is old.", await tab.TextOf("#summary"));
        Assert.Equal("old data · Akka.Smr", await tab.Page.TitleAsync());
        Assert.StartsWith("No answer for ", await tab.TextOf("#live"));
        Assert.DoesNotContain("healthy", await tab.TextOf(".headline"));

        await tab.Page.UnrouteAsync(Polls, fail);
        await tab.Page.Clock.ResumeAsync();
        await tab.Shows("Everything is healthy.");
    }

    private sealed class ForwardClock : TimeProvider
    {
        public TimeSpan Offset { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Offset;
    }
}
