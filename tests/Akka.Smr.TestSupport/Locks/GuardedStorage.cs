using Xunit;

namespace Akka.Smr.TestSupport.Locks;

/// <summary>The in-memory storage that checks fencing tokens. Not thread-safe.</summary>
public sealed class GuardedStorage : IGuardedStorage
{
    private long _number;
    private long _written;

    /// <summary>The highest token seen so far.</summary>
    public long Token { get; private set; }

    /// <summary>The number of requests rejected for a stale token.</summary>
    public int Refused { get; private set; }

    public Task<long?> Read(long token) => Task.FromResult<long?>(Accept(token) ? _number : null);

    public Task<bool> Write(long token, long number)
    {
        if (!Accept(token))
            return Task.FromResult(false);
        (_number, _written) = (number, _written + 1);
        return Task.FromResult(true);
    }

    /// <summary>
    /// Checks for lost updates. Every client increments the value that it read, so two concurrent holders would overwrite each other.
    /// </summary>
    public void Verify() => Assert.True(_number == _written, $"The storage was written {_written} times, and {_number} of them are left.");

    private bool Accept(long token)
    {
        if (token < Token)
            Refused++;
        else
            Token = token;
        return token >= Token;
    }
}
