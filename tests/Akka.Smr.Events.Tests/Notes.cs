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

/// <summary>Waits for a warning that contains a text.</summary>
public static class WarningListener
{
    public static Task<string> Expect(ActorSystem system, string text)
    {
        var logged = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(text, logged))), typeof(Warning));
        return logged.Task.WaitAsync(TimeSpan.FromMinutes(1));
    }

    private sealed class Listener : ReceiveActor
    {
        public Listener(string text, TaskCompletionSource<string> logged) =>
            Receive<Warning>(warning =>
            {
                if (warning.Message.ToString() is { } message && message.Contains(text, StringComparison.Ordinal))
                    logged.TrySetResult(message);
            });
    }
}
