using System.Collections.Concurrent;
using System.Globalization;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Observability;
using Xunit;

namespace Akka.Smr.Tests.Observability;

/// <summary>Tests the limit on lines about unreachable nodes in an application whose formatter quotes values, as Serilog's does.</summary>
public sealed class LogFormatterTests() : ActorSystemTest($$"""
    akka.logger-formatter = "{{typeof(QuotingFormatter).AssemblyQualifiedName}}"
    akka.actor.provider = remote
    akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
    """)
{
    [Fact]
    public void Only_the_first_line_of_each_level_about_a_node_is_logged()
    {
        UnreachableNodeLogLimiter.Install((ExtendedActorSystem)Sys, TimeSpan.FromHours(1));
        var log = Logging.GetLogger(Sys, "remoting");
        var here = Address.Parse("akka.tcp://bank@here:1");
        var gone = Address.Parse("akka.tcp://bank@gone:1");
        var logged = new ConcurrentQueue<string>();

        EventFilter.Custom(IsLast).ExpectOne(() =>
        {
            for (var i = 0; i < 3; i++)
            {
                log.Warning("Tried to associate with unreachable remote address [{0}]. Address is now gated for {1} ms", gone, 500);
                log.Warning("Association with remote system {0} has failed; address is now gated for {1} ms.", gone, 500);
                log.Info("Removing receive buffers for [{0}]->[{1}]", here, gone);
            }

            log.Warning("the end");
        });

        Assert.Equal(2, logged.Count(static text => text.Contains("\"akka.tcp://bank@gone:1\"", StringComparison.Ordinal)));

        bool IsLast(LogEvent line)
        {
            logged.Enqueue($"{line.Message}");
            return line.Message is "the end";
        }
    }

    public sealed class QuotingFormatter : ILogMessageFormatter
    {
        public string Format(string format, params object[] args) => Format(format, args.AsEnumerable());

        public string Format(string format, IEnumerable<object> args) =>
            string.Format(CultureInfo.InvariantCulture, format, [.. args.Select(static value => $"\"{value}\"")]);
    }
}
