using System.Security.Cryptography;
using System.Text;

namespace Akka.Shared.Listeners;

/// <summary>Checks the passwords of the users in a listener's settings. Thread-safe.</summary>
/// <remarks>
/// A correct password is accepted at once, so that all clients can reconnect together. Delaying only the refusals would not slow guessing,
/// because a client need not wait for them. So after a failure, further attempts for that user from that address are compared in turn, and
/// each new guess holds up that queue. A repeated wrong password reveals nothing new, so it waits apart. Otherwise the clients that retry
/// with an outdated password would keep out the others at their address.
/// </remarks>
/// <param name="settings">The listener's settings.</param>
/// <param name="penalty">Takes as long as a failure holds up the queue.</param>
/// <param name="now">The clock.</param>
internal sealed class Passwords(IListenerSettings settings, Func<Task> penalty, Func<DateTimeOffset> now) : IDisposable
{
    // Sources share a slot by their hash, which bounds both the memory and the guesses that a client with many addresses has outside the
    // queue.
    private const int Slots = 4096;
    private const int MaxRefusedGuesses = 4096;

    private static readonly TimeSpan FailureMemory = TimeSpan.FromMinutes(1);

    private readonly SemaphoreSlim _queue = new(1);
    private readonly SemaphoreSlim _repetitions = new(1);
    private readonly DateTimeOffset[] _queuedUntil = new DateTimeOffset[Slots];

    // The hashes of the guesses that have had their turn. Only the login at the head of the queue uses them.
    private readonly HashSet<string> _refusedGuesses = new(StringComparer.Ordinal);

    // Hashes have equal lengths, so the time of a comparison reveals nothing about a password.
    private readonly Dictionary<string, byte[]> _hashes =
        settings.Users.ToDictionary(static user => user.Key, static user => HashOf(user.Value), StringComparer.Ordinal);

    private readonly byte[] _hashOfUnknown = RandomNumberGenerator.GetBytes(SHA256.HashSizeInBytes);

    public bool AreRequired => _hashes.Count > 0;

    public async Task<bool> IsCorrect(string name, string password, string address, CancellationToken cancellationToken)
    {
        var isKnown = _hashes.TryGetValue(name, out var expected);
        var isCorrect = CryptographicOperations.FixedTimeEquals(HashOf(password), expected ?? _hashOfUnknown);
        var slot = (int)((uint)HashCode.Combine(address, isKnown ? name : null) % Slots);
        lock (_queuedUntil)
        {
            if (!isCorrect)
                _queuedUntil[slot] = now() + FailureMemory;
            else if (_queuedUntil[slot] <= now())
                return true;
        }

        // A client that gives up here has learned nothing. One that has had its turn cannot shorten the penalty.
        await _queue.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (isCorrect)
                return true;
            if (RecordGuess(name, password))
            {
                await penalty().ConfigureAwait(false);
                return false;
            }
        }
        finally
        {
            _queue.Release();
        }

        await DelayRepetition(cancellationToken).ConfigureAwait(false);
        return false;
    }

    public void Dispose()
    {
        _queue.Dispose();
        _repetitions.Dispose();
    }

    private static byte[] HashOf(string password) => SHA256.HashData(Encoding.UTF8.GetBytes(password));

    /// <summary>Returns false if the same name and password have already been refused.</summary>
    private bool RecordGuess(string name, string password)
    {
        if (_refusedGuesses.Count == MaxRefusedGuesses)
            _refusedGuesses.Clear();
        return _refusedGuesses.Add(Convert.ToHexString([.. HashOf(name), .. HashOf(password)]));
    }

    // A penalty may use a processor, so these also run one at a time.
    private async Task DelayRepetition(CancellationToken cancellationToken)
    {
        await _repetitions.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await penalty().ConfigureAwait(false);
        }
        finally
        {
            _repetitions.Release();
        }
    }
}
