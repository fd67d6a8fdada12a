using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;

namespace Akka.Smr.Events.Tests;

/// <summary>An event that a test can make unreadable after it was stored, as a deployment with a changed type would.</summary>
public sealed record Note
{
    private static readonly ConcurrentDictionary<Guid, bool> Broken = [];

    // A reader can do without a constructor that throws, but not without a setter.
    public Guid Key
    {
        get;
        init => field = Broken.ContainsKey(value) ? throw new FormatException("The note has an old format.") : value;
    }

    public string Text { get; init; } = "";

    /// <summary>A note of which three fill a chunk of the feed.</summary>
    public static Note Large => new() { Key = Guid.NewGuid(), Text = new string('x', 20_000) };

    public static Note Small => new() { Key = Guid.NewGuid() };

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
