using Akka.Event;
using Akka.Smr.Model.Health;
using Akka.Smr.Observability;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Kafka.Configs;
using Akka.Smr.Topics.Kafka.Settings;
using Akka.Smr.Topics.Kafka.Wire;
using Akka.Smr.Topics.Protos;
using Google.Protobuf;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>The services that all connections of a listener share.</summary>
internal sealed record ListenerContext(KafkaSettings Settings, TopicsGateway Topics, BrokerDirectory Brokers, ILoggingAdapter Log)
{
    private const int MaxUnknownTopics = 1000;

    private readonly HashSet<string> _unknownTopics = new(StringComparer.Ordinal);
    private long _warnedInSecond;

    public AuditTrail Audit => field ??= AuditTrail.Of(Topics.Group.System);

    /// <summary>Tells this listener's commands from those of others.</summary>
    public long Id { get; } = Random.Shared.NextInt64();

    /// <summary>Executes a command that Kafka's clients send to the controller.</summary>
    public Task<Ack> Administer(IMessage command) => Topics.Execute<Ack>(command)
        .Or(KafkaError.NotController, static (error, text) => new Ack { Error = error, Detail = text }, KafkaError.RequestTimedOut);

    /// <summary>Returns the topic settings that the group's current members can honor, and the number of its replicas.</summary>
    public async Task<(TopicConfigs Configs, int Replicas)> ReadLimits()
    {
        var status = await Topics.Group.Status().ConfigureAwait(false);
        var majority = (status.Members.Count(static member => member.Kind != MemberKinds.Learner) / 2) + 1;
        return (
            new TopicConfigs(Settings.MaxMessageBytes, status.CommitQuorum > 0 ? status.CommitQuorum : majority),
            status.Members.Count(static member => member.Kind != MemberKinds.Witness));
    }

    /// <summary>Logs once for each of the first names that a topic which Kafka would have created does not exist.</summary>
    public void OnUnknownTopic(string name)
    {
        lock (_unknownTopics)
        {
            if (_unknownTopics.Count == MaxUnknownTopics || !_unknownTopics.Add(name))
                return;
        }

        Log.Warning(
            "A Kafka client asks for the topic \"{0}\", which does not exist. Create it, or set {1}.auto-create-topics = on.",
            name, KafkaSettings.Path);
    }

    /// <summary>Logs at most one warning a second, because a misconfigured client retries often. Others have the level Debug.</summary>
    public void Warn(string text)
    {
        var second = Environment.TickCount64 / 1000;
        var level = Interlocked.Exchange(ref _warnedInSecond, second) == second ? LogLevel.DebugLevel : LogLevel.WarningLevel;
        Log.Log(level, null, "{0}", text.ReplaceLineEndings(" "));
    }
}
