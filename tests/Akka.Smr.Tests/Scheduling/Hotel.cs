using Akka.Smr.StateMachines;

namespace Akka.Smr.Tests.Scheduling;

public sealed record Book(string Room, TimeSpan For);

public sealed record BookAgainAndAgain(string Room, TimeSpan Every);

public sealed record Leave(string Room);

public sealed record LeaveAll;

/// <summary>A command that changes timers like <see cref="Book"/> and <see cref="Leave"/>, and then throws or fails.</summary>
public sealed record Regret(string Room, bool Throws);

/// <summary>Books a room only if it has no active timer.</summary>
public sealed record BookIfFree(string Room, TimeSpan For);

public sealed record Expire(string Room);

public sealed record Charge(string Room, int Amount);

public sealed record Charged(string Room, int Amount);

/// <summary>Makes the handler do something that is not allowed or that fails.</summary>
public sealed record Misuse(string How);

public sealed record GetDiary;

public sealed record IsBooked(string Room);

public sealed record Diary(List<string> Lines);

/// <summary>
/// A state machine that expires bookings with timers and charges for them with effects. It records everything that happens in a diary.
/// </summary>
public sealed class Hotel : StateMachineActor
{
    private readonly List<string> _diary = [];

    public Hotel()
    {
        Command<Book>(book =>
        {
            Timers.StartSingleTimer(book.Room, new Expire(book.Room), book.For);
            return Note($"{book.Room} booked");
        });
        Command<BookAgainAndAgain>(book =>
        {
            Timers.StartPeriodicTimer(book.Room, new Expire(book.Room), book.Every);
            return Note($"{book.Room} booked");
        });
        Command<BookIfFree>(book =>
        {
            if (Timers.IsTimerActive(book.Room))
                return Note($"{book.Room} taken");
            Timers.StartSingleTimer(book.Room, new Expire(book.Room), book.For);
            return Note($"{book.Room} booked, {Timers.IsTimerActive(book.Room)}");
        });
        Command<Leave>(leave =>
        {
            Timers.Cancel(leave.Room);
            return Note($"{leave.Room} left");
        });
        Command<LeaveAll>(_ =>
        {
            Timers.CancelAll();
            return Note("all left");
        });
        Command<Regret>(regret =>
        {
            Timers.Cancel(regret.Room);
            Timers.StartSingleTimer("another", new Expire("another"), TimeSpan.Zero);
            Effects.Run(new Charge(regret.Room, 1));
            Effects.Tell("/user/nobody", "regretted");
            if (!regret.Throws)
                return Fail("regretted");
            _diary.Add("never seen");
            throw new InvalidOperationException("regretted");
        });
        Command<Expire>(expire => expire.Room == "broken"
            ? throw new InvalidOperationException("It is broken.")
            : Note($"{expire.Room} expired at {Apply.ClusterTime.TotalSeconds:0}"));
        Command<Charge>(charge =>
        {
            Effects.Run(charge);
            return Note($"{charge.Room} to be charged");
        });
        Command<Charged>(charged => Note($"{charged.Room} paid {charged.Amount}"));
        Command<EffectGivenUp>(given => Note($"{given.Message} given up: {given.Reason}"));
        Command<Misuse>(misuse =>
        {
            switch (misuse.How)
            {
                case "query in a timer":
                    Timers.StartSingleTimer("a", new GetDiary(), TimeSpan.Zero);
                    break;
                case "negative time":
                    Timers.StartSingleTimer("a", new Expire("a"), TimeSpan.FromTicks(-1));
                    break;
                case "no interval":
                    Timers.StartPeriodicTimer("a", new Expire("a"), TimeSpan.Zero);
                    break;
                case "endless interval":
                    Timers.StartPeriodicTimer("a", new Expire("a"), TimeSpan.Zero, TimeSpan.MaxValue);
                    break;
                case "no key":
                    Timers.StartSingleTimer("", new Expire("a"), TimeSpan.Zero);
                    break;
                case "tell":
                    Effects.Tell("/user/listener", "told");
                    break;
            }

            return null;
        });
        Query<GetDiary>(_ => new Diary([.. _diary]));
        Query<IsBooked>(room =>
        {
            if (room.Room == "change")
                Timers.CancelAll();
            return Timers.IsTimerActive(room.Room);
        });
        Snapshot(() => new Diary([.. _diary]), saved =>
        {
            _diary.Clear();
            _diary.AddRange(saved.Lines);
        });
    }

    private string Note(string line)
    {
        _diary.Add(line);
        return line;
    }
}
