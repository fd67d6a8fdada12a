using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Cli.Http;
using Akka.Smr.Hosting;
using Akka.Smr.StateMachines;
using Bank.Depot;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Tests what the tool shows of members that have diverged, and both remedies.</summary>
[Trait("Category", "Slow")]
public sealed class DivergedTests : IAsyncLifetime
{
    private readonly int[] _ports = FreePorts.Take(3);
    private readonly Dictionary<string, WebApplication> _nodes = [];

    [Fact]
    public async Task Group_with_two_diverged_followers_is_degraded_until_their_state_is_replaced_or_accepted()
    {
        var smr = new Tool($"{_nodes["n1"].Urls.First()}/smr");
        await smr.Json("status --wait");
        await Polling.Until("n1 leads", () => smr.Run("transfer sums --to n1"), static run => run.Code == ExitCode.Success);
        (BonusOf("n2").Value, BonusOf("n3").Value) = (100, 100);
        Assert.Equal(5, (await ClientOf("n1").Execute<int>(new Add(5))).Value);

        // The leader still commits, so the operator must not be sent to the runbook for a lost majority.
        var view = await Polling.Until(
            "both have diverged",
            () => smr.Json("members list sums"),
            static view => view.Items("members").Count(static member => member["said"].Text("fault_kind") == "Diverged") == 2);
        Assert.Equal(("degraded", 0), (view.Text("health"), view.Number("may_fail")));
        Assert.Equal(6, (await ClientOf("n1").Execute<int>(new Add(1))).Value);
        (await smr.Run("status")).Expect(ExitCode.Unhealthy, "n2: Diverged, n3: Diverged");
        (await smr.Run("status sums")).Expect(ExitCode.Unhealthy, "smr diverged replace-state to take");

        BonusOf("n2").Value = 0;
        (await smr.Run("diverged replace-state sums n2")).Expect(ExitCode.Success);
        await HasSum("n2", 6);

        (await smr.Run("diverged accept-results sums n3 --yes")).Expect(ExitCode.Success, "n3 leads");
        foreach (var node in _nodes.Keys)
            await HasSum(node, 206);
        await smr.Json("status --wait");
    }

    public async Task InitializeAsync()
    {
        string[] members = [.. _ports.Select(static (port, node) => $"n{node + 1}=akka.tcp://sums@127.0.0.1:{port}")];
        foreach (var port in _ports)
        {
            var builder = WebApplication.CreateSlimBuilder();
            builder.Logging.ClearProviders();
            builder.WebHost.UseUrls("http://127.0.0.1:0");
            builder.Services.AddSingleton<Bonus>().AddAkka("sums", akka => akka
                .AddHocon(
                    $$"""
                    akka { loglevel = OFF, actor.provider = remote, remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} } }
                    akka.smr { hand-over-timeout = 0 s, group.request-timeout = 1 m }
                    """,
                    HoconAddMode.Prepend)
                .WithReplicatedActor<Sum>("sums", options => (options.Members, options.InMemory) = (members, true)));
            var app = _nodes[$"n{_nodes.Count + 1}"] = builder.Build();
            app.MapSmr().RequireBearerToken(DepotApp.Token);
            await app.StartAsync();
        }
    }

    public Task DisposeAsync() => Task.WhenAll(_nodes.Values.Select(static async app =>
    {
        await app.StopAsync();
        await app.DisposeAsync();
    }));

    private Bonus BonusOf(string node) => _nodes[node].Services.GetRequiredService<Bonus>();

    private SmrClient ClientOf(string node) => Smr.Get(_nodes[node].Services.GetRequiredService<ActorSystem>()).Client("sums");

    private Task<SmrResult<int>> HasSum(string node, int sum) => Polling.Until(
        $"{node} has {sum}", () => ClientOf(node).Query<int>(new GetHistory(), ReadConsistency.Local), result => result.Value == sum);

    /// <summary>Stands for the version of the code on one node.</summary>
    public sealed class Bonus
    {
        public int Value
        {
            get => Volatile.Read(ref field);
            set => Volatile.Write(ref field, value);
        }
    }

    public sealed class Sum : StateMachineActor
    {
        private int _sum;

        public Sum(Bonus bonus)
        {
            Command<Add>(add => _sum += add.Number + bonus.Value);
            Query<GetHistory>(_ => _sum);
            Snapshot(() => _sum, sum => _sum = sum);
        }
    }
}
