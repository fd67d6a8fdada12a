using System.Threading.Channels;
using Akka.Shared.Listeners;
using Akka.Smr.Topics.Kafka.Settings;
using Xunit;

namespace Akka.Smr.Topics.Kafka.Tests.Protocol;

/// <summary>Tests which logins wait. Each penalty lasts until the test ends it.</summary>
[Trait("Category", "Quick")]
public sealed class PasswordsTests : IDisposable
{
    private readonly Channel<TaskCompletionSource> _penalties = Channel.CreateUnbounded<TaskCompletionSource>();
    private readonly Passwords _passwords;
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;

    public PasswordsTests() =>
        _passwords = new Passwords(new KafkaSettings("akka.smr.topics.kafka { group = g, users.ann = secret }"), Penalty, () => _now);

    [Fact]
    public async Task Guesses_wait_in_turn_even_if_one_is_right_while_other_addresses_log_in_at_once()
    {
        using var givesUp = new CancellationTokenSource();
        Task<bool>[] guesses = [LogIn("first", "guesser", givesUp.Token), LogIn("second", "guesser"), LogIn("secret", "guesser")];
        await givesUp.CancelAsync();

        // One address in 4,096 shares the guesser's slot.
        var others = Enumerable.Range(0, 1000).Select(number => LogIn("secret", $"client {number}")).ToList();
        Assert.InRange(others.Count(static login => login.IsCompleted), 990, 1000);
        for (var i = 0; i < 2; i++)
        {
            var penalty = await _penalties.Reader.ReadAsync();
            Assert.DoesNotContain(guesses[i..], static guess => guess.IsCompleted);
            penalty.SetResult();
            Assert.False(await guesses[i]);
        }

        Assert.DoesNotContain(false, await Task.WhenAll(others.Append(guesses[2])));
    }

    [Fact]
    public async Task Clients_that_repeat_an_outdated_password_delay_a_correct_login_at_their_address_only_once()
    {
        var outdated = Enumerable.Range(0, 400).Select(_ => LogIn("outdated", "gateway")).ToList();
        var correct = LogIn("secret", "gateway");

        (await _penalties.Reader.ReadAsync()).SetResult();

        Assert.True(await correct.WaitAsync(Polling.DefaultTimeout));
        Assert.DoesNotContain(outdated.Skip(1), static login => login.IsCompleted);
        for (var i = 1; i < outdated.Count; i++)
            (await _penalties.Reader.ReadAsync()).SetResult();
        Assert.DoesNotContain(true, await Task.WhenAll(outdated));
    }

    [Fact]
    public async Task Address_logs_in_at_once_again_a_minute_after_its_failure()
    {
        var failure = LogIn("wrong", "client");
        _now += TimeSpan.FromMinutes(1);

        Assert.True(LogIn("secret", "client").IsCompletedSuccessfully);
        (await _penalties.Reader.ReadAsync()).SetResult();
        Assert.False(await failure);
    }

    public void Dispose() => _passwords.Dispose();

    private Task<bool> LogIn(string password, string address, CancellationToken cancellation = default) =>
        _passwords.IsCorrect("ann", password, address, cancellation);

    private Task Penalty()
    {
        var penalty = new TaskCompletionSource();
        _penalties.Writer.TryWrite(penalty);
        return penalty.Task;
    }
}
