using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Coordination.Tests.Simulated;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Manual;

/// <summary>Compiles and runs the examples of the pages on locks and services.</summary>
[Trait("Category", "Slow")]
public sealed class RecipePagesTests
{
    private const string Namespace = "namespace Akka.Smr.Coordination.Tests.Manual;\n\n";

    [Theory]
    [InlineData("locks.md", nameof(NightlyReport), nameof(Importer), nameof(Thumbnails))]
    [InlineData("services.md", nameof(Shop))]
    [Trait("Category", "Quick")]
    public void The_pages_show_the_code_that_is_run(string page, params string[] samples)
    {
        var text = File.ReadAllText(Path.Combine(Folder(), "..", "..", "..", "docs", "guides", "coordination", page));
        foreach (var sample in samples)
        {
            var code = File.ReadAllText(Path.Combine(Folder(), $"{sample}.cs"));
            Assert.Contains($"```csharp\n{code[(code.IndexOf(Namespace, StringComparison.Ordinal) + Namespace.Length)..]}```", text, StringComparison.Ordinal);
        }

        Assert.Equal(samples.Length, text.Split("```csharp").Length - 1);
    }

    /// <summary>Its process stands still, and comes back when another one has the lock: the clocks can't help against that, and the storage must.</summary>
    [Hazard(41)]
    [Fact]
    public void A_paused_holder_is_refused_by_the_storage() => CoordinationWorld.Run(1, world =>
    {
        var storage = new GuardedStorage();
        var written = new List<string>();
        var comesBack = new TaskCompletionSource();
        var paused = NightlyReport.Run(System(world, "guest"), async (token, _) =>
        {
            Write(token, "of the first");

            // Here its process is stopped, with the next write on its way.
            await comesBack.Task;
            Write(token, "of the first, late");
        });
        world.Await(() => written.Count == 1);
        world.World["guest"].Pause();
        world.Await(NightlyReport.Run(System(world, "n1"), (token, _) =>
        {
            Write(token, "of the second");
            return Task.CompletedTask;
        }));

        world.World["guest"].Resume();
        comesBack.SetResult();
        world.Await(paused);
        Assert.Equal(["of the first", "of the second", "refused: of the first, late"], written);
        Assert.Equal("of the second", storage.Value);

        void Write(long token, string value) => written.Add(storage.Write(token, value) ? value : $"refused: {value}");
    });

    [Fact]
    public void Prices_are_read_and_changed() => CoordinationWorld.Run(2, world =>
    {
        var prices = new Dictionary<string, decimal> { ["tea"] = 3 };
        world.Await(new PriceList(System(world, "n1"), prices).Change("tea", 4));
        Assert.Equal(4, world.Await(new PriceList(System(world, "n2"), prices).Read("tea")));
    });

    [Fact]
    public void Five_at_once_ask_the_mainframe() => CoordinationWorld.Run(3, world =>
    {
        var calls = new List<TaskCompletionSource<string>>();
        var asking = Enumerable.Range(0, 7).Select(number => Mainframe.Ask(System(world, CoordinationWorld.Nodes[number % 4]), () =>
        {
            calls.Add(new TaskCompletionSource<string>());
            return calls[^1].Task;
        })).ToList();
        world.ExpectToWait(Task.WhenAny(asking));
        Assert.Equal(5, calls.Count);
        for (var call = 0; call < 7; call++)
        {
            world.Await(() => calls.Count > call);
            calls[call].SetResult($"{call}");
        }

        Assert.Equal(["0", "1", "2", "3", "4", "5", "6"], world.Await(Task.WhenAll(asking)).Order());
    });

    [Fact]
    public void One_imports_and_another_goes_on() => CoordinationWorld.Run(4, world =>
    {
        using var stop = new CancellationTokenSource();
        var imports = new List<string>();
        _ = Importer.Run(System(world, "guest"), "guest", (_, lost) => Import("guest", lost), stop.Token);
        world.Await(() => imports.Count == 1);
        var second = Importer.Run(System(world, "n1"), "n1", (_, lost) => Import("n1", lost), stop.Token);
        Assert.Equal("guest", world.Await(Importer.Where(System(world, "n2"))));
        world.World["guest"].Kill();
        world.Await(() => imports.Count == 2);
        Assert.Equal("n1", world.Await(Importer.Where(System(world, "n2"))));
        Assert.Equal(["guest", "n1"], imports);
        stop.Cancel();
        world.Await(second);

        async Task Import(string node, CancellationToken lost)
        {
            imports.Add(node);
            var ended = new TaskCompletionSource();
            using var either = CancellationTokenSource.CreateLinkedTokenSource(lost, stop.Token);
            using var registration = either.Token.Register(ended.SetResult);
            await ended.Task;
        }
    });

    [Fact]
    public void Steps_are_calculated_together() => CoordinationWorld.Run(5, world =>
    {
        var steps = new List<int>();
        world.Await(Task.WhenAll(CoordinationWorld.Members.Select(node => Simulation.Run(System(world, node), 4, step =>
        {
            steps.Add(step);
            return Task.CompletedTask;
        }))));
        Assert.Equal([0, 0, 0, 1, 1, 1, 2, 2, 2, 3, 3, 3], steps);
    });

    [Fact]
    public void All_thumbnails_are_drawn() => CoordinationWorld.Run(6, world =>
    {
        using var stop = new CancellationTokenSource();
        var drawn = new List<string>();
        var workers = CoordinationWorld.Nodes.Select(node => Thumbnails.Work(System(world, node), Draw, stop.Token)).ToList();
        foreach (var picture in new[] { "a", "b", "c", "d", "e", "f" })
            world.Await(Thumbnails.Order(System(world, "n1"), picture));
        world.Await(() => drawn.Count == 6);
        world.AwaitKeys("thumbnails.queue/", 0);
        stop.Cancel();
        Assert.ThrowsAny<OperationCanceledException>(() => world.Await(Task.WhenAll(workers)));
        Assert.Equal(["a", "b", "c", "d", "e", "f"], drawn.Order());

        Task Draw(string picture, CancellationToken lost)
        {
            drawn.Add(picture);
            return Task.CompletedTask;
        }
    });

    [Fact]
    public void Shops_are_found_near_and_healthy() => CoordinationWorld.Run(7, world =>
    {
        using var stop = new CancellationTokenSource();
        var used = new List<string>();
        var following = Balancer.Follow(System(world, "n2"), shops => used.Add(string.Join(' ', shops)), stop.Token);
        Assert.Null(world.Await(Shop.Nearest(System(world, "n1"))));
        var far = world.Await(Shop.Open(System(world, "n3"), "c:80"));
        var near = world.Await(Shop.Open(System(world, "n1"), "a:80"));
        world.Await(Shop.Report(far, 2_000_000_000));
        Assert.Equal("a:80", world.Await(Shop.Nearest(System(world, "n1"))));

        var known = world.Await(ShopEndpoint.Get(System(world, "n1"), 0, 30));
        var next = ShopEndpoint.Get(System(world, "n1"), known.Revision, 30);
        world.ExpectToWait(next);
        world.Await(Shop.Report(near, 500));
        Assert.Equal("500 bytes are left on the disk.", world.Await(next).Instances[0].Note);

        // It has not reported for too long.
        world.World.RunFor(TimeSpan.FromSeconds(31));
        Assert.Null(world.Await(Shop.Nearest(System(world, "n1"))));
        Assert.Equal("a:80 c:80", used[^1]);
        stop.Cancel();
        Assert.ThrowsAny<OperationCanceledException>(() => world.Await(following));
    });

    private static ActorSystem System(CoordinationWorld world, string node) => world.World[node].System;

    private static string Folder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
