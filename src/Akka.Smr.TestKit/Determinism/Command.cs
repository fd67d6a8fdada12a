namespace Akka.Smr.TestKit.Determinism;

/// <summary>A serialized command or query. Each copy deserializes its own instance.</summary>
internal sealed record Command(byte[] Message, bool IsQuery);
