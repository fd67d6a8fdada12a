using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.StateMachines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Tests that each attempt of an effect has a scope of its own, which is disposed however the attempt ends.</summary>
public sealed class EffectScopeTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Attempts_that_throw_time_out_and_succeed_each_have_a_scope(bool isHandler)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var units = new ConcurrentQueue<UnitOfWork>();
        builder.Services.AddSingleton(new Fees(0)).AddSingleton(units).AddScoped<UnitOfWork>();
        builder.Services.AddAkka("bank", akka => akka
            .AddHocon("akka.smr.group.effects { attempt-timeout = 1 s, retry-interval = 10 ms }", HoconAddMode.Prepend)
            .WithReplicatedActor<Account>("accounts", options =>
                (isHandler ? options.WithEffect<PayOut, PayingHandler>() : options.WithEffects<PayingActor>()).InMemory = true));
        using var host = builder.Build();
        await host.StartAsync().WaitAsync(Polling.DefaultTimeout);

        await host.Accounts().Ask<object?>(new PayOut(4), Polling.DefaultTimeout);

        await Polling.Until(
            "paid", () => host.Accounts().Ask<Balance>(new GetBalance(), Polling.DefaultTimeout), balance => balance == new Balance(-4));
        await Polling.Until("three disposed scopes", () => units.Count >= 3 && units.All(static unit => unit.IsDisposed));
        await host.StopAsync();
    }

    /// <summary>A scoped service that can only be disposed asynchronously.</summary>
    public sealed class UnitOfWork : IAsyncDisposable
    {
        private volatile bool _isDisposed;

        public UnitOfWork(ConcurrentQueue<UnitOfWork> all) => all.Enqueue(this);

        public bool IsDisposed => _isDisposed;

        public PaidOut Pay(PayOut pay) => _isDisposed ? throw new ObjectDisposedException(nameof(UnitOfWork)) : new PaidOut(pay.Amount);

        public ValueTask DisposeAsync()
        {
            _isDisposed = true;
            return ValueTask.CompletedTask;
        }
    }

    public sealed class PayingHandler(UnitOfWork unit) : IEffectHandler<PayOut>
    {
        public async Task<object?> Handle(PayOut effect, EffectCall call, CancellationToken cancellationToken)
        {
            await Task.Yield();
            if (call.Attempt == 2)
                await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
            return call.Attempt == 1 ? throw new IOException("The bank is down.") : unit.Pay(effect);
        }
    }

    public sealed class PayingActor : ReceiveActor
    {
        public PayingActor(UnitOfWork unit) => ReceiveAsync<EffectCall>(async call =>
        {
            await Task.Yield();
            if (call.Attempt == 2)
                await new TaskCompletionSource().Task;
            Sender.Tell(call.Attempt == 1 ? throw new IOException("The bank is down.") : unit.Pay((PayOut)call.Message));
        });
    }
}
