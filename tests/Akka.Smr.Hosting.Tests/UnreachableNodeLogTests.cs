using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.Logging;
using Xunit;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Tests that nodes that are down do not flood the application's log.</summary>
[Trait("Category", "Slow")]
public sealed class UnreachableNodeLogTests
{
    private const int Attempts = 5;

    [Theory]
    [InlineData("1 h", true)]
    [InlineData("0 s", false)]
    public async Task Failed_connection_attempts_are_logged_once_per_node_and_interval(string interval, bool isLimited)
    {
        using var logged = new Lines();
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(logged));
        await using var hosts = new TestHosts(3);
        var host = await hosts.Start(0, akka => akka
            .AddHocon($"akka.smr.unreachable-log-interval = {interval}\nakka.remote.retry-gate-closed-for = 20 ms", HoconAddMode.Prepend)
            .ConfigureLoggers(setup => setup.ClearLoggers().AddLoggerFactory(loggers))
            .WithReplicatedActor<Account>("accounts", options => (options.Members, options.InMemory) = (hosts.Members, true)));
        var system = host.System();
        var published = new ConcurrentQueue<string>();
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(published))), typeof(Warning));
        string[] down = [$"127.0.0.1:{hosts.PortOf(1)}", $"127.0.0.1:{hosts.PortOf(2)}"];
        await Polling.Until("repeated attempts", () => down.All(node => Count(published, node) >= Attempts));

        // Akka.Remote logs this for each attempt to reach a node that it was once connected to.
        for (var i = 0; i < Attempts; i++)
            Event.Logging.GetLogger(system, "remoting")
                .Info("Removing receive buffers for [akka.tcp://bank@here:1]->[akka.tcp://bank@gone:1]");

        // Other warnings arrive exactly once, also after the application has set the log level, which subscribes the loggers again.
        system.Log.Warning("first of the application");
        system.EventStream.SetLogLevel(Event.LogLevel.WarningLevel);
        system.Log.Warning("second of the application");
        system.EventStream.SetLogLevel(Event.LogLevel.InfoLevel);
        system.Log.Warning("third of the application");
        system.Log.Info("the end");
        await Polling.Until("the last line", () => Count(logged.All, "the end") == 1);

        Assert.Equal(isLimited ? 1 : Attempts, Count(logged.All, "bank@gone:1"));
        Assert.Equal(3, Count(logged.All, "of the application"));
        foreach (var node in down)
        {
            var lines = Count(logged.All.TakeWhile(line => !line.Contains("first of the application", StringComparison.Ordinal)), node);
            Assert.True(isLimited ? lines == 1 : lines >= Attempts - 1, string.Join('\n', logged.All));
        }
    }

    private static int Count(IEnumerable<string> lines, string text) => lines.Count(line => line.Contains(text, StringComparison.Ordinal));

    private sealed class Listener(ConcurrentQueue<string> lines) : UntypedActor
    {
        protected override void OnReceive(object message) => lines.Enqueue($"{((LogEvent)message).Message}");
    }

    private sealed class Lines : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> All { get; } = new();

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            // Dead letters are logged at the information level, and Akka.NET limits them itself.
            var line = formatter(state, exception);
            if (logLevel >= LogLevel.Warning || line.Contains("the end", StringComparison.Ordinal)
                || line.Contains("bank@gone", StringComparison.Ordinal))
                All.Enqueue(line);
        }

        public void Dispose()
        {
        }
    }
}
