using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Tests the warning about an actor system that would stop before its web server.</summary>
public sealed class ShutdownHookTests
{
    private const string Key = "akka.coordinated-shutdown.run-by-clr-shutdown-hook";

    [Theory]
    [InlineData("two groups", 1)]
    [InlineData("region", 1)]
    [InlineData("process defaults", 0)]
    [InlineData("explicit hook", 0)]
    [InlineData("development", 0)]
    [InlineData("own lifetime", 0)]
    [InlineData("no web server", 0)]
    public async Task Only_a_web_application_with_the_default_order_is_warned_once(string application, int warnings)
    {
        var lines = new ConcurrentQueue<string>();
        var options = new WebApplicationOptions { EnvironmentName = application == "development" ? "Development" : "Production" };
        var web = WebApplication.CreateEmptyBuilder(options);
        web.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var worker = Host.CreateEmptyApplicationBuilder(null);
        IHostApplicationBuilder builder = application == "no web server" ? worker : web;
        builder.Logging.ClearProviders();
        if (application == "own lifetime")
            builder.Services.AddSingleton<IHostLifetime, OwnLifetime>();
        builder.Services.AddAkka("bank", akka => Configure(akka, application, lines));
        using var host = builder == web ? web.Build() : worker.Build();

        await host.StartAsync();
        host.System().Log.Warning("started");
        await Polling.Until("the last line", () => lines.Contains("started"));
        await host.StopAsync();

        var found = lines.Where(static line => line.StartsWith(Key, StringComparison.Ordinal)).ToList();
        Assert.Equal(warnings, found.Count);
        Assert.All(found, static line => Assert.Contains("WithSmrProcessDefaults()", line, StringComparison.Ordinal));
    }

    private static void Configure(AkkaConfigurationBuilder akka, string application, ConcurrentQueue<string> lines)
    {
        akka.ConfigureLoggers(static loggers => loggers.ClearLoggers().AddLoggerFactory());
        akka.StartActors((system, _) =>
            system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(lines))), typeof(Warning)));
        string[] members = ["n1=akka://bank"];
        if (application == "region")
            akka.WithAggregatesProxy<Account>("accounts", configure: region => region.Members = members);
        else
            akka.WithReplicatedActorProxy<Account>("accounts", group => group.Members = members);
        if (application == "two groups")
            akka.WithReplicatedActorProxy<Fees>("fees", group => group.Members = members);
        if (application == "process defaults")
            akka.WithSmrProcessDefaults().AddHocon("akka.smr.low-latency-gc = off", HoconAddMode.Prepend);
        if (application == "explicit hook")
            akka.AddHocon($"{Key} = on", HoconAddMode.Append);
    }

    private sealed class Listener(ConcurrentQueue<string> lines) : UntypedActor
    {
        protected override void OnReceive(object message) => lines.Enqueue($"{((LogEvent)message).Message}");
    }

    private sealed class OwnLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
