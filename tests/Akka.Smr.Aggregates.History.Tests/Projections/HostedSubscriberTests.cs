using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Aggregates.History.Tests.Projections.Manual;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>Runs the guide's subscriber with dependency injection.</summary>
public sealed class HostedSubscriberTests
{
    private readonly ConcurrentQueue<(Bus Bus, object Message)> _published = [];

    [Fact]
    public void Guide_shows_the_compiled_subscriber()
    {
        var shown = File.ReadAllText(Repository.PathOf("docs/guides/subscribers.md")).Split("```")[1].ReplaceLineEndings("\n");
        var compiled = File.ReadAllText(Repository.PathOf("tests/Akka.Smr.Aggregates.History.Tests/Projections/Manual/Notifier.cs"));

        Assert.Contains(shown[shown.IndexOf("public sealed", StringComparison.Ordinal)..], compiled.ReplaceLineEndings("\n"));
    }

    [Fact]
    public async Task Subscriber_gets_the_first_command_of_a_new_region_and_a_scope_for_each_batch()
    {
        var port = FreePorts.Take(1)[0];
        string[] members = [$"n1=akka.tcp://shop@127.0.0.1:{port}"];
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddScoped<IBus>(_ => new Bus(_published)).AddAkka("shop", akka => akka
            .AddHocon(
                $$"""
                akka { loglevel = OFF, actor.provider = remote, remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} } }
                akka.smr { projections.takeover-after = 1 s, region { replicas = 1, group.request-timeout = 30 s } }
                """,
                HoconAddMode.Prepend)
            .WithSubscriber<Notifier>("accounts")
            .WithAggregates<Manual.Account>("accounts", configure: region => (region.Members, region.InMemory) = (members, true)));
        using var host = builder.Build();
        await host.StartAsync();
        using var deadline = new CancellationTokenSource(Polling.DefaultTimeout);
        var smr = Smr.Get(host.Services.GetRequiredService<ActorSystem>());

        foreach (var cents in new[] { 200, 50 })
        {
            (await smr.Aggregates("accounts").Execute("ann", new Manual.Deposit(cents))).ValueOrThrow();
            await smr.Projection("notifier").WaitFor("ann", deadline.Token);
        }

        Assert.Equal([200, 50], _published.Select(static one => ((Manual.Deposited)one.Message).Cents).Distinct());
        Assert.Distinct(_published.Select(static one => one.Bus));
        Assert.All(_published, static one => Assert.True(one.Bus.IsDisposed));
        Assert.True(Assert.Single(smr.Projections()).IsSubscriber);
        await host.StopAsync();
    }

    private sealed class Bus(ConcurrentQueue<(Bus, object)> published) : IBus, IDisposable
    {
        public bool IsDisposed { get; private set; }

        public Task Publish(string messageId, object message, CancellationToken cancellationToken)
        {
            published.Enqueue((this, message));
            return Task.CompletedTask;
        }

        public void Dispose() => IsDisposed = true;
    }
}
