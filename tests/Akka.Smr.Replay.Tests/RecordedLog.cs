using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Shards;
using Xunit;

namespace Akka.Smr.Replay.Tests;

/// <summary>Compares the replay of a log in the folder <c>Logs</c> with its transcript.</summary>
internal static class RecordedLog
{
    public static Props Coordinator => Props.Create(() => new PlacementCoordinator(_ => false));

    public static Props ShardOf(Props aggregate) => ShardMachine.Props(aggregate, new ShardOptions { Region = "r" });

    public static string[] FilesOf(string log, string[] runs) => [.. runs.Select(run => $"{PathOf(log)}-{run}.backup")];

    /// <summary>Replays a log to its end once for each run: from its first entry, and from the snapshot before each later run.</summary>
    public static async Task AssertReplays(string log, string[] runs, Props machine, bool describesWork)
    {
        var transcript = await File.ReadAllLinesAsync($"{PathOf(log)}.txt");
        for (var first = 0; first < runs.Length; first++)
        {
            var files = FilesOf(log, runs[first..]);
            var recorded = transcript.SkipWhile(line => line != LogReplay.HeadingOf(files[0])).ToList();

            var replayed = await LogReplay.Run(machine, files, describesWork);

            foreach (var (expected, actual) in recorded.Zip(replayed))
                Assert.True(expected == actual, $"From {Path.GetFileName(files[0])} on\nrecorded: {expected}\nreplayed: {actual}");
            Assert.Equal(recorded.Count, replayed.Count);
        }
    }

    private static string PathOf(string log) => Repository.PathOf($"tests/Akka.Smr.Replay.Tests/Logs/{log}");
}
