using Akka.Smr.StateMachines;

namespace Akka.Smr.TestKit.Tests.Clusters;

public sealed record Print(int Articles, int Length, string? Fails = null);

public sealed record CountPrinted;

// The unset member makes a chunk larger than its metadata states.
public sealed record Article(long Edition, int Number, string Text, string? Author = null);

/// <summary>Publishes articles. They are long, so that few of them fill a chunk of the feed.</summary>
public sealed class Newspaper : StateMachineActor
{
    private int _printed;

    public Newspaper()
    {
        Command<Print>(print =>
        {
            for (var i = 1; i <= print.Articles; i++)
                Publish(new Article(Apply.Index, i, new string('x', print.Length)));
            _printed += print.Articles;
            return print.Fails is { } why ? throw new InvalidOperationException(why) : _printed;
        });
        Query<CountPrinted>(_ => _printed);
        Snapshot(() => _printed, saved => _printed = saved);
    }
}
