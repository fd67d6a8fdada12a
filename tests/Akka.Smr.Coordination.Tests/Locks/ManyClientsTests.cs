using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.Tests.Simulated;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Locks;

/// <summary>
/// Clients acquire, release and cancel on nodes that are killed, paused and partitioned. One seed determines the whole run.
/// </summary>
[Trait("Category", "Slow")]
public sealed class ManyClientsTests
{
    private const int Permits = 2;

    public static TheoryData<ulong> Played => [.. Soak.Range(regular: 1, soak: 3)];

    [Hazard(41)]
    [Theory]
    [MemberData(nameof(Played))]
    public void Lock_and_semaphore_never_exceed_their_holder_limits_under_faults(ulong seed) =>
        CoordinationWorld.Run(seed, world => new ContentionScenario(world).Run());

    private sealed class ContentionScenario(CoordinationWorld world)
    {
        private readonly SeededRandom _random = world.World.RandomOf("contest");
        private readonly HolderLimitChecker _lock = new(world, 1);
        private readonly HolderLimitChecker _semaphore = new(world, Permits);
        private readonly Dictionary<string, Task> _clients = [];
        private readonly List<Task> _all = [];
        private bool _isOver;
        private int _gaveUp;

        public void Run()
        {
            new NodeFaultInjector(world, StartClients, () =>
            {
                _lock.Verify();
                _semaphore.Verify();
            }).Run(steps: 15);
            _isOver = true;
            world.Await(Task.WhenAll(_clients.Values));
            Assert.All(_all, client => Assert.Null(client.Exception));

            // Only killed clients may have left keys. Those are deleted when their sessions expire.
            world.AwaitKeys("x", 0);
            Assert.True(
                _lock.Taken > 20 && _semaphore.Taken > 20 && _gaveUp > 10,
                $"{_lock.Taken} locks, {_semaphore.Taken} permits, {_gaveUp} gave up.");
        }

        private void StartClients(string node)
        {
            var here = world[node];
            var clients = new List<Task>();
            for (var number = 0; number < 2; number++)
            {
                clients.Add(Compete(node, _lock, here.Lock("x").Acquire, here.Lock("x").TryAcquire));
                clients.Add(Compete(node, _semaphore, here.Semaphore("x", Permits).Acquire, here.Semaphore("x", Permits).TryAcquire));
            }

            _clients[node] = Task.WhenAll(clients);
            _all.AddRange(clients);
        }

        private async Task Compete(
            string node, HolderLimitChecker checker, Func<CancellationToken, Task<HeldLock>> acquire,
            Func<CancellationToken, Task<HeldLock?>> tryAcquire)
        {
            while (!_isOver)
            {
                await world.Delay(node, _random.Next(100));
                using var cancellation = new CancellationTokenSource();
                if (_random.Chance(0.3))
                    _ = CancelLater(node, cancellation);
                try
                {
                    var held = _random.Chance(0.2) ? await tryAcquire(cancellation.Token) : await acquire(cancellation.Token);
                    if (held is null)
                        continue;
                    checker.RecordAcquired(node, held.Token, () => held.IsHeld);
                    await world.Delay(node, _random.Next(500));
                    await held.DisposeAsync();
                    checker.RecordReleased(held.Token);
                }
                catch (Exception expected)
                    when (expected is OperationCanceledException or SmrRejectedException or SmrUnknownOutcomeException)
                {
                    _gaveUp++;
                }
            }
        }

        private async Task CancelLater(string node, CancellationTokenSource source)
        {
            await world.Delay(node, _random.Next(300));
            try
            {
                source.Cancel();
            }
            catch (ObjectDisposedException)
            {
                // The attempt has already finished.
            }
        }
    }
}
