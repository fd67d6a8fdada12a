namespace Akka.Smr;

/// <summary>The number of entries and states that a replay of a backup has checked.</summary>
/// <param name="ComparedEntries">The number of entries whose results were compared with the recorded ones, and were equal.</param>
/// <param name="UncomparedEntries">
/// The number of commands that were replayed but have no recorded result, for example because version 1.0.0 logged them.
/// </param>
/// <param name="DecodedStates">The number of decoded states: one for a state machine's snapshot, or one per aggregate.</param>
public sealed record ReplayReport(long ComparedEntries, long UncomparedEntries, long DecodedStates);
