source: >-
  spring-petclinic/spring-petclinic-rest 4.0.2, commit 698bd832 (Apache-2.0), with the steps of its Postman collection
  in a shell script
labels:
  "124829":
    is: wrong
    why: Adding the pet was rolled back whole. The journey went on, and a later step wrote the owner.
  "3fa1d4":
    is: wrong
    why: Updating the owner was rolled back whole. The journey went on, and a later step wrote the pet.
  "8dc33d":
    is: wrong
    why: The journey books two visits, and both are rightly shown. The application has no cache.
  visits:
    is: wrong
    why: >-
      Visits are the clinic's business, and no bookkeeping. They differ because the journey goes on after a failed
      step.
  faaafd:
    is: noise
    why: Each failed step was rolled back whole, and the later steps that succeed don't depend on it.
