using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Simulated;

/// <summary>Tracks the holders of a resource on all nodes and checks that their number stays within the limit.</summary>
/// <param name="world">The world.</param>
/// <param name="maxHolders">The maximum number of concurrent holders.</param>
internal sealed class HolderLimitChecker(CoordinationWorld world, int maxHolders)
{
    private readonly List<(string Node, long Token, Func<bool> IsHeld)> _holders = [];
    private long _lastToken;

    /// <summary>The number of acquisitions.</summary>
    public int Taken { get; private set; }

    public void RecordAcquired(string node, long token, Func<bool> isHeld)
    {
        Taken++;
        _holders.Add((node, token, isHeld));
        Verify();

        // With several permits, a later holder may receive its reply first.
        if (maxHolders == 1)
            Assert.True(token > _lastToken, $"{node} got the token {token}, and {_lastToken} was there before.");
        _lastToken = Math.Max(_lastToken, token);
    }

    public void RecordReleased(long token) => _holders.RemoveAll(one => one.Token == token);

    /// <summary>
    /// Checks the limit. Also call it when a paused node resumes: that node must know immediately that it no longer holds the resource.
    /// </summary>
    public void Verify()
    {
        Assert.Distinct(_holders.Select(one => one.Token));
        var working = _holders.Where(one => world.World[one.Node].State == NodeState.Running && one.IsHeld())
            .Select(one => $"{one.Node} with {one.Token}").ToList();
        Assert.True(working.Count <= maxHolders, $"{working.Count} hold it, and {maxHolders} may: {string.Join(", ", working)}.");
    }
}
