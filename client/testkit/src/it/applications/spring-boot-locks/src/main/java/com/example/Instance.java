package com.example;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvLock;
import io.silkkv.spring.SilkKvLockProvider;
import io.silkkv.spring.SilkKvLockRegistry;
import java.util.concurrent.atomic.AtomicReference;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * One of several instances, which share a scheduled job and elect a leader. It prints what it does.
 */
@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "5s")
public class Instance {
  private static final String ROLE = "writer";

  private final KvClient client;
  private final SilkKvLockRegistry registry;
  private final SilkKvLockProvider provider;

  /**
   * It keeps the lock of a term that has ended, as an instance does that was paused before a write.
   */
  private final AtomicReference<KvLock> term = new AtomicReference<>();

  Instance(KvClient client, SilkKvLockRegistry registry, SilkKvLockProvider provider) {
    this.client = client;
    this.registry = registry;
    this.provider = provider;
  }

  public static void main(String[] args) {
    SpringApplication.run(Instance.class, args);
  }

  @Bean
  static LockRegistryLeaderInitiator election(SilkKvLockRegistry registry) {
    return new LockRegistryLeaderInitiator(registry, new DefaultCandidate(null, ROLE));
  }

  @EventListener
  public void granted(OnGrantedEvent event) {
    KvLock lock = registry.held(ROLE).orElseThrow();
    term.set(lock);
    System.out.println("granted " + lock.token());
  }

  @EventListener
  public void revoked(OnRevokedEvent event) {
    System.out.println("revoked " + term.get().token());
  }

  @Scheduled(fixedDelay = 100)
  public void write() {
    KvLock lock = term.get();
    if (lock != null) {
      var result = client.commit(KvBatch.create().ifHeld(lock).increment("writes", 1));
      System.out.println(
          result.applied()
              ? "wrote " + lock.token() + " " + result.counters().get(0)
              : "refused " + lock.token());
    }
  }

  @Scheduled(fixedDelay = 100)
  @SchedulerLock(name = "report", lockAtLeastFor = "1s")
  public void report() {
    System.out.println(
        "ran " + provider.fence("report").orElseThrow().token() + " " + System.currentTimeMillis());
  }
}
