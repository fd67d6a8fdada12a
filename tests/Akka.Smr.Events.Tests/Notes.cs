using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;

namespace Akka.Smr.Events.Tests;

/// <summary>An event that a test can make unreadable after it was stored, as a deployment with a changed type would.</summary>
public sealed record Note
{
    private static readonly ConcurrentDictionary<Guid, bool> Broken = [];

    public Note(Guid key, string text) =>
        (Key, Text) = Broken.ContainsKey(key) ? throw new FormatException("The note has an old format.") : (key, text);

    public Guid Key { get; }

    public string Text { get; }

    /// <summary>A note of which three fill a chunk of the feed.</summary>
    public static Note Large => new(Guid.NewGuid(), new string('x', 20_000));

    public static Note Small => new(Guid.NewGuid(), "");

    public void MakeUnreadable() => Broken[Key] = true;
}

/// <summary>Completes a task with the first warning that contains a text.</summary>
public sealed class WarningListener : ReceiveActor
{
    public WarningListener(string text, TaskCompletionSource<string> heard) =>
        Receive<Warning>(warning =>
        {
            if (warning.Message.ToString() is { } message && message.Contains(text, StringComparison.Ordinal))
                heard.TrySetResult(message);
        });

    public static Task<string> Expect(ActorSystem system, string text)
    {
        var heard = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new WarningListener(text, heard))), typeof(Warning));
        return heard.Task.WaitAsync(TimeSpan.FromMinutes(1));
    }
}
