using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests.Sites;

/// <summary>Tests the confirmations and the output of <c>smr site promote</c> against a stand-in for a node.</summary>
public sealed class PromoteCommandTests : IAsyncLifetime
{
    private const string Report = """{"report":{"site":"west","is_consistent":true,"cut_at":"2026-01-05T10:30:00.2509+01:00"}}""";

    private readonly JsonNode _plan = JsonNode.Parse("""
        {"site":"west","has_consistent_cut":true,"cut_at":"2026-01-05T09:29:59+00:00","warnings":["w3 does not answer."],
         "groups":[{"group":"accounts","index":812,"known_lost_entries":7}]}
        """)!;

    private WebApplication _node = null!;
    private string _response = $$"""{"progress":"Fixed the cut."}{{"\n"}}{{Report}}""";
    private JsonNode? _request;

    private Tool Tool => new(_node.Urls.Single());

    [Theory]
    [InlineData("--yes", null, "add --other-site-is-stopped")]
    [InlineData("--yes", "yes\nyes\n", "add --other-site-is-stopped")]
    [InlineData("--other-site-is-stopped", null, "add --yes")]
    [InlineData("", "no\nyes\n", "Not confirmed")]
    [InlineData("", "yes\nno\n", "Not confirmed")]
    public async Task Promotion_without_both_confirmations_prints_the_plan_and_sends_nothing(string options, string? typed, string words)
    {
        var outcome = (await (Tool with { Typed = typed }).Run($"site promote {options}")).Expect(ExitCode.NotConfirmed, words);

        Assert.Null(_request);
        Assert.Matches(@"accounts +812 +7", outcome.Out);
        Assert.Contains("The other site does not answer.", outcome.Lines);
        Assert.Contains("The plan to promote site west. Last consistent cut: 2026-01-05 09:29:59.000Z.", outcome.Lines);
        Assert.Contains("Warning: w3 does not answer.", outcome.Lines);
    }

    [Fact]
    public async Task Confirmed_promotion_prints_its_steps_and_the_cut_of_the_report_in_utc()
    {
        (await Tool.Run("site promote --other-site-is-stopped --revision 7 --yes")).Expect(ExitCode.Success, "Fixed the cut.")
            .Expect(ExitCode.Success, "Site west is the primary. Commands that were acknowledged after 2026-01-05 09:30:00.250Z");

        Assert.True(_request.Is("other_site_is_stopped"));
        Assert.False(_request.Is("accept_inconsistent_cut"));
        Assert.Equal(7, (long?)_request!["revision"]);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("--other-site-is-stopped", true)]
    public async Task With_a_lease_the_tool_claims_that_the_other_site_is_stopped_only_if_the_operator_does(string option, bool isClaimed)
    {
        _plan["lease_wait"] = "00:00:10.5000000";

        (await Tool.Run($"site promote --yes {option}")).Expect(ExitCode.Success, "waits 11 s");

        Assert.Equal(isClaimed, _request.Is("other_site_is_stopped"));
    }

    [Fact]
    public async Task Promotion_without_a_consistent_cut_needs_its_own_option()
    {
        _plan["has_consistent_cut"] = false;

        (await Tool.Run("site promote --other-site-is-stopped --yes")).Expect(ExitCode.NotConfirmed, "--accept-inconsistent-cut");
        Assert.Null(_request);
        await Tool.Json("site promote --other-site-is-stopped --yes --accept-inconsistent-cut --accept-loss-of 3");
        Assert.True(_request.Is("accept_inconsistent_cut"));
        Assert.Equal("[3]", _request!["accept_loss_of_shards"]!.ToJsonString());
    }

    [Fact]
    public async Task Dry_run_and_obstacle_send_nothing()
    {
        Assert.Equal("west", (await Tool.Json("site promote --dry-run --other-site-is-stopped --yes")).Text("site"));
        _plan["obstacle"] = "Call SiteClient.Rejoin first.";

        (await Tool.Run("site promote --dry-run")).Expect(ExitCode.Refused, "Call smr site rejoin first.");
        (await Tool.Run("site promote --other-site-is-stopped --yes")).Expect(ExitCode.Refused, "Call smr site rejoin first.");
        Assert.Null(_request);
    }

    [Fact]
    public async Task Response_that_ends_without_a_report_is_an_unknown_outcome()
    {
        _response = """{"progress":"Fixed the cut."}""";

        (await Tool.Run("site promote --other-site-is-stopped --yes")).Expect(ExitCode.Unknown, "run the same command again");
    }

    public Task InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _node = builder.Build();
        _node.MapGet("/site/token", static () => new { Header = "Smr-Change", Token = "yes" });
        _node.MapGet("/site/promotion", () => Results.Text(_plan.ToJsonString()));
        _node.MapPost("/site/promote", async http =>
        {
            _request = await JsonNode.ParseAsync(http.Request.Body);
            await http.Response.WriteAsync(_response);
        });
        return _node.StartAsync();
    }

    public Task DisposeAsync() => _node.DisposeAsync().AsTask();
}
