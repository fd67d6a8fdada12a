using System.Globalization;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Sessions;

namespace Akka.Smr.Coordination.WaitQueues;

/// <summary>
/// Somebody's place in a line, and later what it has got there: one key, with a session that holds nothing else. It may be given up at any time,
/// and leaves nothing behind.
/// </summary>
internal sealed partial class WaitQueueEntry : IAsyncDisposable
{
    // A group that can't be reached takes the session for dead in the end. Nobody waits for that who only wants to go.
    private static readonly TimeSpan Farewell = TimeSpan.FromSeconds(2);

    private readonly Coordination _coordination;
    private readonly SessionOptions? _options;
    private readonly Session _session;
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenRegistration _sessionEnded;
    private int _isLeft;
    private long _changedAt;

    // Something was sent whose outcome nobody knows, and may be done yet: only the end of its session rules that out.
    private volatile bool _isInDoubt;

    private WaitQueueEntry(Coordination coordination, SessionOptions? options, Session session)
    {
        (_coordination, _options, _session) = (coordination, options, session);
        Lost = _lost.Token;
        _sessionEnded = session.Ended.UnsafeRegister(_ => _lost.Cancel(), null);
    }

    /// <summary>Its key.</summary>
    public string Key { get; private set; } = string.Empty;

    /// <summary>The revision that created the key: who comes later has a greater one.</summary>
    public long Token { get; private set; }

    /// <summary>Cancelled when it is given up, before its key can go with its session, and when its key is found to be lost.</summary>
    public CancellationToken Lost { get; }

    /// <summary>Whether nobody else can have it, by the clock of this moment.</summary>
    public bool IsAlive => _session.IsAlive && !Lost.IsCancellationRequested;

    /// <summary>Holds as long as its key exists and belongs to its session.</summary>
    public KeyCondition StillHeld => KeyCondition.OwnedBy(Key, Token, _session.Id);

    /// <summary>Puts a key of its own behind a prefix, as etcd's clients name theirs.</summary>
    public static Task<WaitQueueEntry> Join(
        Coordination coordination, string prefix, ReadOnlyMemory<byte> value, SessionOptions? options, CancellationToken cancellationToken) =>
        Begin(coordination, options, place => place.Join(prefix, value, cancellationToken), cancellationToken);

    /// <summary>Has the one key of this name, whoever had it before. Another one may take it over in the same way.</summary>
    public static Task<WaitQueueEntry> Claim(
        Coordination coordination, string key, ReadOnlyMemory<byte> value, SessionOptions? options, CancellationToken cancellationToken) =>
        Begin(coordination, options, place => place.Claim(key, value, cancellationToken), cancellationToken);

    /// <summary>Whether an entry is this place, and not another one under the same key.</summary>
    public bool IsAt(KeyEntry entry) => entry.Key == Key && entry.CreateRevision == Token && entry.Session == _session.Id;

    /// <summary>Whether its key is there.</summary>
    public async Task<bool> IsThere(CancellationToken cancellationToken) =>
        await _coordination.Keys.Get(Key, cancellationToken: cancellationToken).ConfigureAwait(false) is { } entry && IsAt(entry);

    /// <summary>What its key is called behind a prefix.</summary>
    public string KeyIn(string prefix) => prefix + _session.Id.ToString("x", CultureInfo.InvariantCulture);

    /// <summary>Does something that comes to nothing if the place is lost.</summary>
    /// <param name="what">It is given a token that ends with the place, too.</param>
    /// <param name="cancellationToken">Ends it by an <see cref="OperationCanceledException"/>.</param>
    /// <returns>What that returned, or false if the place was lost. If true, the key is monitored; otherwise the place is left.</returns>
    public async Task<bool> Pursue(Func<CancellationToken, Task<bool>> what, CancellationToken cancellationToken)
    {
        var isReached = false;
        try
        {
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, Lost);
            var isDone = await what(ended.Token).ConfigureAwait(false);

            // It may be done at the moment at which the caller gives up.
            cancellationToken.ThrowIfCancellationRequested();
            isReached = isDone && IsAlive;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested && IsLossOfPlace(failure))
        {
        }
        finally
        {
            if (!isReached)
                await DisposeAsync().ConfigureAwait(false);
        }

        if (isReached)
            MonitorKey();
        return isReached;
    }

    /// <summary>Gives its key up for another one, at once, if that is free and the conditions hold.</summary>
    /// <returns>Whether it has the other one. If not, it may have lost its own.</returns>
    public async Task<bool> Move(string key, ReadOnlyMemory<byte> value, IReadOnlyList<KeyCondition> conditions, CancellationToken cancellationToken)
    {
        var result = await Transact(
            [StillHeld, KeyCondition.Missing(key), .. conditions],
            [KeyOperation.Delete(Key), KeyOperation.Put(key, value, _session)],
            [KeyOperation.Get(key)],
            cancellationToken).ConfigureAwait(false);

        // It has gone already if that was sent before, and nobody knew what had become of it.
        var token = result.Succeeded ? result.Revision : result.Read[0].Entries.FirstOrDefault(entry => entry.Session == _session.Id)?.CreateRevision;
        if (token is null)
        {
            // The target may be an ordinary key that has the name of this session, which must then not be reused.
            _isInDoubt |= result.Read[0].Count > 0;
            return false;
        }

        Stand(key, token.Value);
        return true;
    }

    /// <summary>Puts another value, one call at a time. False if its key is gone, or will go.</summary>
    /// <param name="value">The value.</param>
    /// <param name="recreates">Creates the key again if it was deleted. A key that another writer has taken over is never touched.</param>
    /// <param name="cancellationToken">Cancels the wait, not the write.</param>
    public async Task<bool> Change(ReadOnlyMemory<byte> value, bool recreates, CancellationToken cancellationToken)
    {
        try
        {
            return await TryChange(value, recreates, cancellationToken).ConfigureAwait(false);
        }
        catch (StoreRefusedException refused) when (IsOfSession(refused))
        {
            // Its node has not heard of that yet.
            _lost.Cancel();
            return false;
        }
    }

    /// <summary>
    /// Has something done of which it is known in the end whether it was, unless the session ends before. As it may be sent again, its
    /// conditions must fail once it is done.
    /// </summary>
    public async Task<TransactionResult> Transact(
        IReadOnlyList<KeyCondition> conditions, IReadOnlyList<KeyOperation> then, IReadOnlyList<KeyOperation> otherwise, CancellationToken cancellationToken)
    {
        for (; ; )
        {
            var wasInDoubt = _isInDoubt;
            _isInDoubt = true;
            try
            {
                var result = await _coordination.Keys.Transact(conditions, then, otherwise, cancellationToken).ConfigureAwait(false);
                _isInDoubt = wasInDoubt;
                return result;
            }
            catch (Exception refused) when (refused is SmrRejectedException or StoreRefusedException)
            {
                _isInDoubt = wasInDoubt;
                throw;
            }
            catch (SmrUnknownOutcomeException unknown) when (_session.IsAlive)
            {
                await _coordination.PatientKeys.RestAfter(unknown, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Gives up what it has.</summary>
    public ValueTask DisposeAsync() => Leave(isKeyGone: Token == 0);

    /// <summary>Gives up what it has, where its key may have been deleted already.</summary>
    public async ValueTask Leave(bool isKeyGone)
    {
        if (Interlocked.Exchange(ref _isLeft, 1) != 0)
            return;
        try
        {
            // Whoever works under it hears so before anybody else can have it.
            _lost.Cancel();
        }
        finally
        {
            _sessionEnded.Unregister();
            if (!_isInDoubt && (isKeyGone || await Delete().ConfigureAwait(false)))
                await _coordination.SpareSessions.GiveBack(_options, _session).ConfigureAwait(false);
            else
                await Close().ConfigureAwait(false);
        }
    }

    // If begin returns false, it is repeated with another session.
    private static async Task<WaitQueueEntry> Begin(
        Coordination coordination, SessionOptions? options, Func<WaitQueueEntry, Task<bool>> begin, CancellationToken cancellationToken)
    {
        for (; ; )
        {
            var place = new WaitQueueEntry(coordination, options, await coordination.SpareSessions.Take(options, cancellationToken).ConfigureAwait(false));
            try
            {
                if (await begin(place).ConfigureAwait(false))
                    return place;
                place._isInDoubt = true;
                await place.DisposeAsync().ConfigureAwait(false);
            }
            catch (StoreRefusedException refused) when (IsOfSession(refused))
            {
                // The group does not know a spare session any more, as after a restore.
                await place.DisposeAsync().ConfigureAwait(false);
            }
            catch
            {
                await place.DisposeAsync().ConfigureAwait(false);
                throw;
            }
        }
    }

    private static bool IsOfSession(StoreRefusedException refused) => refused.Code == StoreError.SessionNotFound;

    private async Task<bool> Join(string prefix, ReadOnlyMemory<byte> value, CancellationToken cancellationToken)
    {
        var key = KeyIn(prefix);

        // Sent again after an unknown outcome, it finds the key of the first time.
        var result = await Transact(
            [KeyCondition.Missing(key)], [KeyOperation.Put(key, value, _session)], [KeyOperation.Get(key)], cancellationToken).ConfigureAwait(false);

        // An ordinary key may have the name of this session.
        if (!result.Succeeded && result.Read[0].Entries[0].Session != _session.Id)
            return false;
        Stand(key, result.Succeeded ? result.Revision : result.Read[0].Entries[0].CreateRevision);
        return true;
    }

    private async Task<bool> TryChange(ReadOnlyMemory<byte> value, bool recreates, CancellationToken cancellationToken)
    {
        while (IsAlive)
        {
            // What an earlier call has sent and given up may be done at any time, but not any more once something later was.
            var result = await Transact(
                [KeyCondition.ModifiedAt(Key, _changedAt)], [KeyOperation.Put(Key, value, _session)], [KeyOperation.Get(Key)], cancellationToken).ConfigureAwait(false);
            if (result.Succeeded)
            {
                (Token, _changedAt) = (_changedAt == 0 ? result.Revision : Token, result.Revision);
                return true;
            }

            if (recreates && result.Read[0].Count == 0)
            {
                _changedAt = 0;
                continue;
            }

            if (result.Read[0].Entries is not [var entry] || !(recreates ? entry.Session == _session.Id : IsAt(entry)))
                return false;
            (Token, _changedAt) = (entry.CreateRevision, entry.ModRevision);
            if (entry.Value.Span.SequenceEqual(value.Span))
                return true;
        }

        return false;
    }

    private async Task<bool> Claim(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken)
    {
        var get = KeyOperation.Get(key);
        for (var last = 0L; ;)
        {
            var result = await Transact([KeyCondition.ModifiedAt(key, last)], [KeyOperation.Put(key, value, _session), get], [get], cancellationToken).ConfigureAwait(false);
            var entry = result.Read[0].Entries is [var found] ? found : null;
            last = entry?.ModRevision ?? 0;
            if (entry?.Session != _session.Id)
                continue;
            Stand(key, entry.CreateRevision);
            _changedAt = last;

            // To delete the key could hit another one's. With the session goes what is still its own.
            _isInDoubt = true;
            return true;
        }
    }

    private void Stand(string key, long token) => (Key, Token, _changedAt) = (key, token, token);

    private bool IsLossOfPlace(Exception failure) => failure switch
    {
        StoreRefusedException refused => IsOfSession(refused),
        OperationCanceledException or SmrUnknownOutcomeException => !IsAlive,
        _ => false,
    };

    private async Task<bool> Delete()
    {
        try
        {
            await _coordination.Keys.Transact([StillHeld], [KeyOperation.Delete(Key)]).ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (failure is SmrRejectedException or SmrUnknownOutcomeException)
        {
            return false;
        }
    }

    private async Task Close()
    {
        using var isClosed = new CancellationTokenSource();
        await Task.WhenAny(_session.DisposeAsync().AsTask(), _coordination.Time.Delay(Farewell, isClosed.Token)).ConfigureAwait(false);
        isClosed.Cancel();
    }
}
