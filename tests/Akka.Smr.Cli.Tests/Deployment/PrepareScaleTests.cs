using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests.Deployment;

/// <summary>Tests <c>smr prepare-scale</c> against a stand-in for a node, whose region moves one replica at each poll.</summary>
public sealed class PrepareScaleTests
{
    private readonly List<string> _nodes = ["bank-0", "bank-1", "bank-2", "bank-3.pods:4051", "bank-10.pods:4051", "bank-west-4"];
    private readonly SortedSet<string> _drained = new(StringComparer.Ordinal);
    private readonly List<string> _emptied = [];
    private readonly List<string> _requests = [];
    private string _memberHost = "bank-2";
    private bool _isPaused;
    private bool _isStuck;

    [Fact]
    public async Task Unchanged_number_of_pods_needs_no_node() =>
        (await new Tool().Run("prepare-scale bank --from 5 --to 5")).Expect(ExitCode.Success);

    [Fact]
    public async Task Scaling_down_waits_until_exactly_the_removed_pods_are_empty()
    {
        (await Run("bank --from 11 --to 3")).Expect(ExitCode.Success);
        Assert.Equal(["bank-10.pods:4051", "bank-3.pods:4051"], _drained);
        Assert.Equal(_drained.ToList(), _emptied);
    }

    [Fact]
    public async Task Scaling_up_undrains_only_the_pods_that_return()
    {
        _drained.UnionWith(["bank-1", "bank-3.pods:4051", "bank-10.pods:4051"]);
        (await Run("bank --from 3 --to 5")).Expect(ExitCode.Success);
        Assert.Equal(["bank-1", "bank-10.pods:4051"], _drained);
    }

    [Fact]
    public async Task Pod_that_has_not_registered_is_drained_and_undrained_too()
    {
        (await Run("bank --from 12 --to 11")).Expect(ExitCode.Success);
        (await Run("bank --from 11 --to 12")).Expect(ExitCode.Success);
        Assert.Equal(["drain-pods bank-11", "undrain-pods bank-11"], _requests);
    }

    [Fact]
    public async Task Member_of_a_group_on_a_removed_pod_prevents_the_drain()
    {
        _memberHost = "bank-3";
        (await Run("bank --from 5 --to 3")).Expect(ExitCode.Refused, "smr members remove accounts n4");
        Assert.Empty(_drained);
    }

    [Fact]
    public async Task Paused_rebalancing_prevents_the_drain()
    {
        _isPaused = true;
        (await Run("bank --from 5 --to 3")).Expect(ExitCode.Refused, "resume-rebalancing");
    }

    [Fact]
    public async Task Drain_that_does_not_finish_fails()
    {
        _isStuck = true;
        Assert.NotEqual(ExitCode.Success, (await Run("bank --from 5 --to 3 --timeout 1")).Code);
    }

    [Fact]
    public async Task Name_that_matches_no_node_is_refused() =>
        (await Run("shop --from 5 --to 3")).Expect(ExitCode.Refused, "cannot be identified");

    private async Task<Outcome> Run(string arguments)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var node = builder.Build();
        node.MapGet("/groups", static () => """{"groups":[{"name":"accounts"}]}""");
        node.MapGet("/regions", static () => """{"regions":[{"name":"orders"}]}""");
        node.MapGet("/regions/orders/token", static () => new { Header = "Smr-Change", Token = "yes" });
        node.MapGet("/accounts/members", () => $$"""
            {"leader":"n4","health":"healthy","problems":[],"members":[{"name":"n4","address":"{{_memberHost}}.pods:4051","answers":true}]}
            """);
        node.MapGet("/regions/orders/plan", () =>
        {
            _emptied.AddRange([.. _drained.Except(_emptied).Take(_isStuck ? 0 : 1)]);
            return Plan();
        });
        node.MapPost("/regions/orders/admin/{change}", (string change, JsonObject body) =>
        {
            foreach (var pod in body["pods"]!.AsArray().GetValues<string>())
            {
                _requests.Add($"{change} {pod}");
                if (_nodes.Find(name => name.Split('.')[0] == pod) is { } registered)
                    _ = change == "drain-pods" ? _drained.Add(registered) : _drained.Remove(registered);
            }

            return Plan();
        });
        await node.StartAsync();
        return await new Tool(node.Urls.First()).Run($"prepare-scale {arguments}");
    }

    private object Plan() => new
    {
        Held = _isPaused,
        Nodes = _nodes.ConvertAll(name => new { Name = name, Dismissed = _drained.Contains(name) }),
        Groups = new[] { new { Members = _nodes.Except(_emptied).ToList() } },
    };
}
