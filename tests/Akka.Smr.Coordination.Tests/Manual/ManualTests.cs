using System.Runtime.CompilerServices;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Tests.Support;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Manual;

/// <summary>What the pages about keys, sessions, watches and caches show is compiled and run here.</summary>
[Collection(SharedNodes.Name)]
public sealed class ManualTests(CoordinationNodes nodes)
{
    private const string Namespace = "namespace Akka.Smr.Coordination.Tests.Manual;\n\n";

    [Fact]
    public async Task No_more_is_taken_than_there_is()
    {
        await nodes[0].Keys.Put("stock/pears", "5");
        var taken = await Task.WhenAll(Enumerable.Range(0, 8).Select(i => Stock.Take(nodes.System(i % 4), "pears")));
        Assert.Equal(5, taken.Count(isTaken => isTaken));
        Assert.Equal("0", (await nodes[0].Keys.Get("stock/pears"))!.Text);
    }

    [Fact]
    public async Task Workers_are_known_while_they_are_there()
    {
        using var stop = new CancellationTokenSource(CoordinationNodes.WaitTimeout);
        var seen = new List<string>();
        var (isEmpty, isSeen) = (new TaskCompletionSource(), new TaskCompletionSource());
        var following = Workers.Follow(
            nodes.System(0),
            workers =>
            {
                seen.Add(string.Join(' ', workers.Order(StringComparer.Ordinal)));
                if (seen.Count == 4)
                    isSeen.SetResult();
                isEmpty.TrySetResult();
            },
            stop.Token);
        await isEmpty.Task.WaitAsync(stop.Token);
        var ann = await Workers.Enter(nodes.System(1), "ann");
        var bob = await Workers.Enter(nodes.System(3), "bob");
        await ann.DisposeAsync();
        await isSeen.Task.WaitAsync(stop.Token);
        await bob.DisposeAsync();
        Assert.Equal(["", "workers/ann", "workers/ann workers/bob", "workers/bob"], seen.Take(4));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => following);
    }

    [Fact]
    public async Task A_feature_is_on_from_the_moment_at_which_somebody_was_told_so()
    {
        var features = new Features(nodes.System(CoordinationNodes.Members));
        Assert.False(await features.IsOn("dark"));
        await nodes[0].Keys.Put("features/dark", "on");
        Assert.True(await features.IsOn("dark"));
        while (!nodes.ClientNode.Keys.Cached(KeyRange.Prefix("features/")).IsHeld)
            Assert.True(await features.IsOn("dark"));
        await nodes[1].Keys.Put("features/dark", "off");
        Assert.False(await features.IsOn("dark"));
    }

    [Theory]
    [InlineData("keys.md", "Stock.cs")]
    [InlineData("sessions.md", "Workers.cs")]
    [InlineData("cache.md", "Features.cs")]
    public void The_pages_show_the_code_that_is_run(string page, string file)
    {
        var text = File.ReadAllText(Path.Combine(Folder(), "..", "..", "..", "docs", "guides", "coordination", page));
        var code = File.ReadAllText(Path.Combine(Folder(), file));
        Assert.Contains($"```csharp\n{code[(code.IndexOf(Namespace, StringComparison.Ordinal) + Namespace.Length)..]}```", text, StringComparison.Ordinal);
    }

    private static string Folder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
