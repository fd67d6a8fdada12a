using Akka.Smr.Aggregates.Tests.Regions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Forks;

/// <summary>The kinds of value that a group hands out, and that an application may store.</summary>
public enum Token
{
    LogIndex,
    EventPosition,
    JournalOffset,
    Version,
    FencingToken,
    EffectKey,
    Session,
    IdempotencyKey,
    TransactionStamp,
}

/// <summary>
/// Runs each cell of the table in docs/concepts/forks.md. After a fork, the tokens are checked once more after a second one, which restores
/// a backup of the successor.
/// </summary>
[Trait("Category", "Slow")]
public sealed class TokenTableTests
{
    public static TheoryData<Token, Replacement> Cells
    {
        get
        {
            var cells = new TheoryData<Token, Replacement>();
            foreach (var token in Enum.GetValues<Token>())
                Array.ForEach(Enum.GetValues<Replacement>(), kind => cells.Add(token, kind));
            return cells;
        }
    }

    [Theory]
    [MemberData(nameof(Cells))]
    [Hazard(97)]
    [Hazard(98)]
    public void Token_keeps_its_meaning_or_is_refused(Token token, Replacement kind)
    {
        (string Name, Action<ForkWorld> Script) cell = token switch
        {
            Token.LogIndex => (ForkWorld.Counter, LogIndex),
            Token.EventPosition => (ForkWorld.Counter, EventPosition),
            Token.JournalOffset => (ForkWorld.Journal, JournalOffset),
            Token.Version => (ForkWorld.Orders, Version),
            Token.FencingToken => (ForkWorld.Store, FencingToken),
            Token.EffectKey => (ForkWorld.Orders, EffectKey),
            Token.Session => (ForkWorld.Counter, Session),
            Token.IdempotencyKey => (ForkWorld.Counter, IdempotencyKey),
            _ => (ForkWorld.Orders, TransactionStamp),
        };
        ForkWorld.Run(cell.Name, kind, cell.Script);
    }

    private static void LogIndex(ForkWorld world)
    {
        var (shared, lost) = Lose(world, number => world.AddNumber(number).Index);
        if (world.Kind == Replacement.Bootstrap)
        {
            Assert.Equal(SmrRejection.StateTooOld, world.SumAtLeast(lost).Rejection);
            return;
        }

        AfterEachFork(world, () =>
        {
            Assert.Equal(1, world.SumAtLeast(shared).Value);
            AssertLost(SmrRejection.NotHandled, world.SumAtLeast(lost));
            AssertLost(SmrRejection.StateGone, world.Await(world.Client.Query<int>(new GetHistory(), new StateAt(lost))));
            Assert.InRange(world.AddNumber(0).Index, lost + 1000, long.MaxValue);
        });

        // The query arrives before the state machine has read the forks.
        world.Restart();
        AssertLost(SmrRejection.NotHandled, world.SumAtLeast(lost));

        static void AssertLost(SmrRejection reason, SmrResult<int> result)
        {
            Assert.Equal((SmrOutcome.Rejected, reason), (result.Outcome, result.Rejection));
            Assert.Contains("later entries were lost", result.Detail, StringComparison.Ordinal);
        }
    }

    private static void EventPosition(ForkWorld world)
    {
        var (shared, lost) = Lose(world, number =>
        {
            world.AddNumber(number);
            return world.EventsAfter(0)[^1].Position;
        });
        world.AddNumber(3);
        Assert.Throws<SmrInvalidPositionException>(() => world.EventsAfter(lost));
        world.AddNumber(4);
        if (world.Kind == Replacement.Bootstrap)
        {
            Assert.Equal([(1L, 3), (2L, 4)], world.EventsAfter(0));
            return;
        }

        AfterEachFork(world, () =>
        {
            Assert.Equal([3, 4], world.EventsAfter(shared).Select(static read => read.Number));
            Assert.Throws<SmrInvalidPositionException>(() => world.EventsAfter(lost));
            Assert.Equal(SmrOutcome.Failed, world.Await(world.Client.CommitEvents("reader", lost)).Outcome);
        });
    }

    private static void JournalOffset(ForkWorld world)
    {
        var (shared, lost) = Lose(world, number => world.Persist($"{number}"));
        var next = world.Persist("3");
        if (world.Kind == Replacement.Bootstrap)
        {
            Assert.Equal(1, next);
            Assert.Throws<SmrCommandFailedException>(() => world.JournalAfter(lost));
            return;
        }

        AfterEachFork(world, () =>
        {
            Assert.Equal(["3"], world.JournalAfter(shared).Select(static read => read.PersistenceId));
            var failure = Assert.Throws<SmrCommandFailedException>(() => world.JournalAfter(lost));
            Assert.Contains("were lost", failure.Message, StringComparison.Ordinal);
        });
    }

    private static void Version(ForkWorld world)
    {
        var (shared, lost) = Lose(world, number => world.Change("a", number));
        if (world.Kind == Replacement.Bootstrap)
        {
            Assert.False(world.Matches("a", shared) || world.Matches("a", lost));
            Assert.Equal(1, world.Change("a", 3).Sequence);
            return;
        }

        Assert.True(world.Matches("a", shared));
        var current = world.Change("a", 3);
        Assert.Equal(lost.Sequence, current.Sequence);
        AfterEachFork(world, () =>
        {
            Assert.False(world.Matches("a", lost));
            Assert.False(world.Matches("a", shared));
            Assert.True(world.Matches("a", current));
        });
    }

    private static void FencingToken(ForkWorld world)
    {
        var (shared, highest) = Lose(world, number => world.Acquire($"lock-{number}"));
        if (world.Kind == Replacement.Bootstrap)
        {
            Assert.Equal(shared, world.Acquire("lock-1"));
            return;
        }

        AfterEachFork(world, () =>
        {
            var next = world.Acquire($"after-{highest}");
            Assert.InRange(next, highest + 1000, long.MaxValue);
            highest = next;
        });
    }

    private static void EffectKey(ForkWorld world)
    {
        var (shared, lost) = Lose(world, number => Start($"{number}"));
        List<string> keys = [shared, lost, Start("3"), Start("4")];
        Assert.Distinct(keys);
        if (world.Kind == Replacement.Bootstrap)
            return;

        // The leader repeats each pending effect once the second successor is resumed.
        var attempts = (First: world.KeysOf("1", attempts: 2).Count, Third: world.KeysOf("3").Count);
        world.Restore(world.Backup());
        Assert.Equal([shared], world.KeysOf("1", attempts.First + 1).Distinct());
        Assert.Equal([keys[2]], world.KeysOf("3", attempts.Third + 1).Distinct());
        Assert.DoesNotContain(Start("5"), keys);

        string Start(string name)
        {
            world.Send(name, new Fetch(name));
            return world.KeysOf(name)[0];
        }
    }

    private static void Session(ForkWorld world)
    {
        var sums = Lose(world, number =>
        {
            world.AddInSession(number, $"session-{number}", 1);
            return world.AddInSession(10, $"session-{number}", 2).Value;
        });
        Assert.Equal((11, 23), sums);
        if (world.Kind == Replacement.Bootstrap)
        {
            Assert.Equal(UnknownReason.SessionExpired, world.AddInSession(10, "session-1", 2).Unknown);
            Assert.Equal(1, world.AddInSession(1, "session-1", 1).Value);
            return;
        }

        AfterEachFork(world, () =>
        {
            Assert.Equal(11, world.AddInSession(10, "session-1", 2).Value);
            Assert.Equal(UnknownReason.SessionExpired, world.AddInSession(10, "session-2", 2).Unknown);
            Assert.Equal(11, world.AddNumber(0).Value);
        });
    }

    private static void IdempotencyKey(ForkWorld world)
    {
        Assert.Equal((1, 3), Lose(world, number => world.AddWithKey(number, $"key-{number}").Value));
        Assert.Equal(SmrKeyOutcome.NotFound, world.Await(world.Client.LookUpKey("key-2")).Value);
        world.AddNumber(10);
        if (world.Kind == Replacement.Bootstrap)
        {
            Assert.Equal(11, world.AddWithKey(1, "key-1").Value);
            return;
        }

        AfterEachFork(world, () =>
        {
            Assert.Equal(1, world.AddWithKey(1, "key-1").Value);
            Assert.Equal(SmrRejection.KeyReused, world.AddWithKey(5, "key-1").Rejection);
            Assert.Equal(13, world.AddWithKey(2, "key-2").Value);
        });
    }

    private static void TransactionStamp(ForkWorld world)
    {
        var (shared, highest) = Lose(world, number => world.Commit($"session-{number}"));
        if (world.Kind == Replacement.Bootstrap)
        {
            Assert.InRange(world.Commit("session-1"), highest + 1, long.MaxValue);
            return;
        }

        AfterEachFork(world, () =>
        {
            Assert.Equal(shared, world.Commit("session-1"));
            var next = world.Commit($"after-{highest}");
            Assert.InRange(next, highest + 1, long.MaxValue);
            highest = next;
        });
    }

    /// <summary>Issues one token in the shared prefix and one after it, and replaces the group.</summary>
    private static (T Shared, T Lost) Lose<T>(ForkWorld world, Func<int, T> issue)
    {
        var shared = issue(1);
        world.EndPrefix();
        var lost = issue(2);
        world.Replace();
        return (shared, lost);
    }

    private static void AfterEachFork(ForkWorld world, Action check)
    {
        check();
        world.Restore(world.Backup());
        check();
    }
}
