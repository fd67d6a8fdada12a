namespace Akka.Smr.Topics.Kafka.Wire;

/// <summary>A topic's id on the wire. The default value means none.</summary>
internal readonly record struct Uuid(long High, long Low)
{
    public static Uuid OfTopic(long id) => new(id, id);
}
