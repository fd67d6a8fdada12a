using Akka.Event;
using Akka.Smr.Runtime;

namespace Akka.Smr.Observability;

/// <summary>
/// A log line of a shard's replica, published on the event stream. The region logs one line for all shards with the same text.
/// </summary>
/// <param name="Group">The group's name.</param>
/// <param name="Level">The level of the line.</param>
/// <param name="Text">One or more sentences, without anything that differs from shard to shard.</param>
[ExtensionApi]
internal sealed record ShardNotice(string Group, LogLevel Level, string Text) : ILocalMessage;
