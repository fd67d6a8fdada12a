namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Both a command and its event, as are <see cref="Tear"/> and <see cref="Label"/>.</summary>
internal sealed record Jot(string Text);

internal sealed record Tear;

/// <summary>A small command and event that adds many characters.</summary>
internal sealed record Scribble(int Length);

internal sealed record Label(string Tag);

/// <summary>Starts a timer that fails after a minute.</summary>
internal sealed record SetAlarm(string Key);

internal sealed record Reminder;

internal sealed record GetLength;

internal sealed record DiaryText(string Text);

/// <summary>An aggregate whose commands choose the sizes of its state, tags and timer keys. It replies with the state's length.</summary>
internal sealed class Diary : Aggregate<DiaryText>
{
    public Diary()
        : base(new DiaryText(""))
    {
        Command<Jot>((_, write) => Persist(write).Reply(state => state.Text.Length));
        Command<Scribble>((_, scribble) => Persist(scribble).Reply(state => state.Text.Length));
        Command<Tear>((_, tear) => Persist(tear).Reply(state => state.Text.Length));
        Command<Label>((_, label) => Persist(label).Reply(state => state.Text.Length));
        Command<SetAlarm>((state, remind) =>
        {
            Timers.StartSingleTimer(remind.Key, new Reminder(), TimeSpan.FromMinutes(1));
            return Reply(state.Text.Length);
        });
        Command<Reminder>((_, _) => Refuse($"{Id} needs no reminder."));
        Tag<Label>(label => [label.Tag]);
        Event<Jot>((state, write) => new DiaryText(state.Text + write.Text));
        Event<Scribble>((state, scribble) => new DiaryText(state.Text + new string('x', scribble.Length)));
        Event<Tear>((_, _) => new DiaryText(""));
        Event<Label>((state, _) => state);
        Query<GetLength>(state => state.Text.Length);
    }
}
