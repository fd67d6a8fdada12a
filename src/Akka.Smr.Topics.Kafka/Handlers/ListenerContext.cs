using Akka.Event;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Kafka.Settings;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>The services that all connections of a listener share.</summary>
internal sealed record ListenerContext(KafkaSettings Settings, TopicsGateway Topics, BrokerDirectory Brokers, ILoggingAdapter Log)
{
    private long _warnedInSecond;

    /// <summary>Logs at most one warning a second, because a misconfigured client retries often. Others have the level Debug.</summary>
    public void Warn(string text)
    {
        var second = Environment.TickCount64 / 1000;
        var level = Interlocked.Exchange(ref _warnedInSecond, second) == second ? LogLevel.DebugLevel : LogLevel.WarningLevel;
        Log.Log(level, null, "{0}", text.ReplaceLineEndings(" "));
    }
}
