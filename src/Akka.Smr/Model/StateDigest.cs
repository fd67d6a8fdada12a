namespace Akka.Smr;

/// <summary>Hashes of a replica's whole state, including sessions. All replicas have the same digest at the same applied index.</summary>
/// <param name="AppliedIndex">The index of the last applied entry.</param>
/// <param name="Chain">
/// A SHA-256 hash chain over the index, command and outcome of every applied command. It is stored in snapshots. Once one outcome has
/// differed, the chain differs permanently.
/// </param>
/// <param name="State">The SHA-256 of the state itself if the state machine supplies a canonical writer; otherwise null.</param>
/// <param name="Sessions">
/// The SHA-256 of the session table in its snapshot format. It differs if members have different session settings. It covers cached
/// replies, including failure messages. So a handler whose exception messages differ between nodes changes this hash, but not the chain.
/// </param>
public sealed record StateDigest(long AppliedIndex, string Chain, string? State, string Sessions);

/// <summary>A description of one entry in a replica's log.</summary>
/// <param name="Index">The entry's index.</param>
/// <param name="Term">The term that created it.</param>
/// <param name="Kind">The kind of entry.</param>
/// <param name="Checksum">The hash of its content.</param>
public sealed record LogLine(long Index, long Term, string Kind, ulong Checksum);
