using Akka.Smr.StateMachines;

namespace Akka.Smr.Tests.Feeds;

/// <summary>Publishes the given number of articles of the given length, then optionally fails.</summary>
public sealed record Print(string Headline, int Articles = 1, int Length = 0, string? Fails = null);

public sealed record CountPrinted;

public sealed record Article(string Headline, int Number, string Text);

/// <summary>A state machine that publishes events.</summary>
public sealed class Newspaper : StateMachineActor
{
    private int _printed;

    public Newspaper()
    {
        Command<Print>(print =>
        {
            for (var i = 1; i <= print.Articles; i++)
                Publish(new Article(print.Headline, i, new string('x', print.Length)));
            if (print.Fails == "refuses")
                return Fail("No paper.");
            _printed += print.Articles;
            return print.Fails is { } why ? throw new InvalidOperationException(why) : _printed;
        });
        Query<CountPrinted>(_ => _printed);
        Snapshot(() => _printed, saved => _printed = saved);
    }
}
